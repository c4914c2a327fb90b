/** Sends every put to n1 whichever node Faultline chose, so that the clients keep trying a link that is cut. */
import { request } from 'node:http';

export function put({ key, value }, { reach, signal }) {
  return new Promise((resolve, reject) => {
    request({ ...reach('n1', 8080), method: 'POST', path: `/put/${key}=${value}`, signal })
      .on('response', (response) => response.resume().on('end', resolve))
      .on('error', (error) => reject(new Error(error.code)))
      .end();
  });
}

export async function get() {
  return null;
}

export async function cas() {
  return false;
}
