import { request } from 'node:http';
import type { StreamedEvent } from '../../src/contracts/event-stream';

/** A client of a stream of events. */
export interface EventListener {
  readonly events: readonly StreamedEvent[];
  /** The id to continue with. */
  readonly lastId: () => string;
  readonly closed: Promise<void>;
  /** Cuts the connection. */
  readonly cut: () => void;
  /** Stops and continues reading. */
  readonly pause: () => void;
  readonly resume: () => void;
}

/** Connects and parses the server-sent events. Resolves when the first id has arrived. */
export function listenForEvents(
  port: number,
  key: string,
  lastEventId?: string,
  path = '/v1/events',
): Promise<EventListener> {
  return new Promise((resolve, reject) => {
    const headers = {
      authorization: `Bearer ${key}`,
      ...(lastEventId === undefined ? {} : { 'last-event-id': lastEventId }),
    };
    const connection = request({ host: '127.0.0.1', port, path, headers }, (response) => {
      if (response.statusCode !== 200) {
        reject(new Error(`the stream was answered with ${response.statusCode}`));
        return;
      }
      const events: StreamedEvent[] = [];
      let lastId = '';
      let rest = '';
      const closed = new Promise<void>((end) => {
        response.once('close', end);
      });
      const listener = {
        events,
        lastId: () => lastId,
        closed,
        cut: () => connection.destroy(),
        pause: () => response.pause(),
        resume: () => response.resume(),
      };
      response.on('error', () => undefined);
      response.setEncoding('utf8').on('data', (chunk: string) => {
        const blocks = (rest + chunk).split('\n\n');
        rest = blocks.pop() ?? '';
        for (const block of blocks) {
          lastId = /^id: (.+)$/m.exec(block)?.[1] ?? lastId;
          const data = /^data: (.+)$/m.exec(block)?.[1];
          if (data !== undefined) events.push(JSON.parse(data) as StreamedEvent);
        }
        if (lastId !== '') resolve(listener);
      });
    });
    connection.on('error', reject);
    connection.end();
  });
}
