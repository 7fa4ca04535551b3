// Shrinks photos on the phone, which speeds up uploads and strips the camera's location and time.
const WIDEST = 1920; // the widest size stored

export async function shrunk(file) {
  const picture = "createImageBitmap" in self ? await createImageBitmap(file) : await pictureOf(file);
  await picture.decode?.();
  const scale = Math.min(1, WIDEST / picture.width);
  const canvas = document.createElement("canvas");
  canvas.width = Math.round(picture.width * scale);
  canvas.height = Math.round(picture.height * scale);
  canvas.getContext("2d").drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close?.();
  return new Promise((resolve, reject) => {
    canvas.toBlob((made) => (made ? resolve(made) : reject(new Error("no picture"))), "image/jpeg", 0.85);
  });
}

// Returns an <img> with a data: URL, as the page's CSP requires.
export async function pictureOf(photo, alt = "") {
  const image = new Image();
  image.alt = alt;
  image.src = await new Promise((resolve, reject) => {
    const reader = new FileReader();
    reader.onload = () => resolve(reader.result);
    reader.onerror = () => reject(reader.error);
    reader.readAsDataURL(photo);
  });
  return image;
}
