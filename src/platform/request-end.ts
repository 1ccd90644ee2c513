import type { ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** The callbacks of pipelined requests by their connection, which then needs only one listener. */
const pipelined = new WeakMap<Socket, Set<() => void>>();

/** True if the whole answer was sent, or the connection is gone. */
export function hasEnded(response: ServerResponse): boolean {
  return response.closed || response.req.socket.destroyed;
}

/**
 * Calls `onEnd` once when the request ends, or now if it has ended. Use this instead of the response's `close` event. That may be
 * over after any `await`, and never comes if a connection is lost while the request waits behind another one.
 */
export function whenEnded(response: ServerResponse, onEnd: () => void): void {
  if (hasEnded(response)) {
    onEnd();
  } else if (response.socket === null) {
    const callbacks = callbacksOf(response.req.socket);
    const end = (): void => {
      if (callbacks.delete(end)) onEnd();
    };
    callbacks.add(end);
    response.once('close', end);
  } else {
    response.once('close', onEnd);
  }
}

function callbacksOf(socket: Socket): Set<() => void> {
  const known = pipelined.get(socket);
  if (known !== undefined) return known;
  const callbacks = new Set<() => void>();
  pipelined.set(socket, callbacks);
  socket.once('close', () => {
    for (const end of callbacks) end();
  });
  return callbacks;
}
