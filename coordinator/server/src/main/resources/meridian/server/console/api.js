// Credentials stay in this module's memory. The tab stores only a ticket for them, which survives
// a reload. Without cookies, no other page can use the login.

const TIMEOUT_MILLIS = 40_000;

/** @type {Record<string, string>} */
const headers = { "meridian-console": "1" };
if (sessionStorage.ticket) headers.authorization = sessionStorage.ticket;

export class ApiError extends Error {
  /**
   * @param {number} status 0 if there was no response
   * @param {string} message
   */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** @type {(user: string, secret: string) => Promise<void>} */
export async function logIn(user, secret) {
  const utf8 = String.fromCharCode(...new TextEncoder().encode(`${user}:${secret}`));
  headers.authorization = user ? `Basic ${btoa(utf8)}` : `Bearer ${secret.replace(/[^!-~]/g, "")}`;
  sessionStorage.user = user;
  try {
    sessionStorage.ticket = (await call("login", {})).ticket;
  } catch (error) {
    // Without a client certificate, a user can still see the status, until the next reload.
    if (!(error instanceof ApiError && error.status === 403)) throw error;
  }
}

export async function logOut() {
  if (sessionStorage.ticket) await call("logout", { ticket: sessionStorage.ticket }).catch(() => {});
  forgetLogin();
}

export function forgetLogin() {
  delete headers.authorization;
  sessionStorage.clear();
}

export const hasCredentials = () => "authorization" in headers;

/**
 * Dispatches `unauthenticated` on the window, with the reason, if a login is required.
 * @param {string} path
 * @param {object} [body]
 */
export async function call(path, body) {
  const response = await fetch(`api/${path}`, {
    method: body ? "POST" : "GET",
    headers,
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(TIMEOUT_MILLIS),
  }).catch(() => {
    throw new ApiError(0, "This server does not respond. Open the console of another server.");
  });
  if (response.ok) return response.json();
  const message = (await response.text()) || `HTTP ${response.status}`;
  if (response.status === 401) dispatchEvent(new CustomEvent("unauthenticated", { detail: message }));
  throw new ApiError(response.status, message);
}
