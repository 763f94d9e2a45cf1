/** HTTP connections to one gateway. */
import http from "node:http";
import https from "node:https";
import type { SecureContextOptions, TLSSocket } from "node:tls";
import { invalid } from "./errors.js";
import type { Failure, Fields, Message } from "./messages.js";

const POOL = { keepAlive: true, maxFreeSockets: 64, timeout: 60_000 };
const FINISH_MS = 1000;

/** One attempt failed. */
export class AttemptFailed extends Error {
  constructor(readonly failure: Failure) {
    super(failure.message);
  }
}

/** A gateway's address and idle connections. */
export class Gateway {
  readonly url: string;
  readonly isPlain: boolean;
  readonly #agent: http.Agent;
  readonly #auth: string | undefined;

  constructor(address: string, auth?: string, tls?: SecureContextOptions, insecure = false) {
    if (address.includes("@")) {
      throw invalid("an address cannot contain credentials: pass user and password");
    }
    const [, scheme, host] = /^(?:(https?):\/\/)?([^/?#\\]+:\d+)\/?$/.exec(address) ?? [];
    if (!host || !URL.canParse(`http://${host}`)) {
      throw invalid(`expected a gateway as [https://]HOST:PORT, not "${address}"`);
    }
    const isLoopback = /^(localhost|127(\.\d+){3}|\[::1]):/.test(host);
    this.isPlain = scheme !== "https" && !tls && (insecure || isLoopback);
    if (scheme === "http" && !this.isPlain) {
      throw invalid(`${address} is not encrypted: use https, or insecure without tls`);
    }
    this.url = `${this.isPlain ? "http" : "https"}://${host}`;
    // Options that the caller shares with another client may offer HTTP/2.
    const secure = { ...POOL, ...tls, ALPNProtocols: ["http/1.1"] };
    this.#agent = this.isPlain ? new http.Agent(POOL) : new https.Agent(secure);
    this.#auth = auth;
  }

  request(call: string): http.ClientRequest {
    return (this.isPlain ? http : https).request(`${this.url}/v1/${call}`, {
      method: "POST",
      agent: this.#agent,
      auth: this.#auth,
      headers: { "content-type": "application/json" },
    });
  }

  close(): void {
    this.#agent.destroy();
  }
}

/** A request, and its response of one JSON message per line. */
export class Exchange<M extends Message> {
  readonly sentAt = performance.now();
  readonly #request: http.ClientRequest;
  readonly #lines: AsyncGenerator<string, void>;
  #isConnected = false;
  #status: number | undefined;

  constructor(
    readonly gateway: Gateway,
    call: string,
    body: Fields,
    signal?: AbortSignal,
  ) {
    const { lines = [], ...first } = body as Fields & { lines?: Buffer[] };
    const content = JSON.stringify(first);
    const request = gateway.request(call);
    if (lines.length > 0) request.setHeader("content-type", "application/x-ndjson");
    const connected = () => {
      this.#isConnected = true;
    };
    request.once("socket", (socket) => {
      if (socket.connecting) socket.once(gateway.isPlain ? "connect" : "secureConnect", connected);
      else connected();
    });
    const cancel = () => request.destroy(new Error("cancelled"));
    signal?.addEventListener("abort", cancel);
    request.once("close", () => signal?.removeEventListener("abort", cancel));
    this.#request = request;
    this.#lines = this.#send([content, ...lines]);
  }

  /** Returns the next message. A failure ends the exchange. */
  async read(limitMs: number): Promise<M> {
    let message: M;
    try {
      message = JSON.parse((await this.#nextLine(limitMs)) ?? "{}");
      if (this.#status === 200 && (message.session || message.token)) return message;
      if (!message.error?.reason) {
        throw new Error(`incomplete or foreign response (HTTP ${this.#status})`);
      }
    } catch (cause) {
      const isUntrusted = (this.#request.socket as TLSSocket | null)?.authorizationError;
      const { message, code } = cause as NodeJS.ErrnoException;
      this.#request.destroy();
      throw new AttemptFailed({
        reason: this.#isConnected ? "OUTCOME_UNKNOWN" : isUntrusted ? "UNTRUSTED" : "UNAVAILABLE",
        message: `${this.gateway.url}: ${message || code}`,
        retry: "resend",
      });
    }
    await this.finish();
    throw new AttemptFailed(message.error);
  }

  /** Keeps the connection for another request, after the last message. */
  async finish(): Promise<void> {
    await this.#nextLine(FINISH_MS).catch(() => {}); // a failure only costs the connection
  }

  async #nextLine(limitMs: number): Promise<string | undefined> {
    const timer = setTimeout(
      () => this.#request.destroy(new Error("no response in time")),
      limitMs,
    );
    try {
      const line = await this.#lines.next();
      return line.done ? undefined : line.value;
    } finally {
      clearTimeout(timer);
    }
  }

  async *#send(parts: (string | Buffer)[]): AsyncGenerator<string, void> {
    const response = await new Promise<http.IncomingMessage>((resolve, reject) => {
      this.#request.on("response", resolve).on("error", reject);
      for (const part of parts.slice(0, -1)) this.#request.write(part);
      this.#request.end(parts.at(-1));
    });
    this.#status = response.statusCode;
    let unfinished = "";
    for await (const chunk of response.setEncoding("utf8") as AsyncIterable<string>) {
      const lines = chunk.split("\n");
      lines[0] = unfinished + lines[0];
      unfinished = lines.pop() ?? "";
      yield* lines;
    }
  }
}
