import { json } from 'node:stream/consumers';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { PayloadCodec } from '@temporalio/common';
import { temporal } from '@temporalio/proto';
import { ConfigError, loadStandaloneConfig } from '../config/config';
import { createServer, serve } from '../platform/http-server';
import { runProcess } from '../platform/lifecycle';
import { createLogger } from '../platform/logger';
import { createMetrics } from '../platform/metrics';
import { createEncryptionCodec } from '../temporal/payload-encryption';
import { openAdminServer } from './shared/process-resources';

const { Payloads } = temporal.api.common.v1;

/**
 * Decrypts payloads for the Temporal UI, so that operators can read orders there. It has no login of its own: put it behind
 * the same one as the UI.
 */
export async function runCodecServer(): Promise<void> {
  const config = loadStandaloneConfig();
  const logger = createLogger('codec-server', config.LOG_LEVEL);
  const { TEMPORAL_ENCRYPTION_KEYS_FILE: keyFile, CODEC_ALLOWED_ORIGIN: origin } = config;
  if (keyFile === undefined) {
    throw new ConfigError('Invalid configuration:\n  TEMPORAL_ENCRYPTION_KEYS_FILE: not set');
  }
  const codec = createEncryptionCodec(keyFile);
  await runProcess(logger, async (lifecycle) => {
    const server = createServer({}, undefined, (request, response) => {
      for (const [name, value] of Object.entries(corsHeaders(origin))) response.setHeader(name, value);
      answer(request, response, codec).catch((error: unknown) => {
        logger.warn({ err: error }, 'payloads could not be decrypted');
        response.writeHead(400).end();
      });
    });
    const listening = await serve(server, { host: config.CODEC_HOST, port: config.CODEC_PORT });
    lifecycle.started('codec server', () => listening.close());
    logger.info({ host: config.CODEC_HOST, port: listening.port }, 'the codec server is listening');
    await openAdminServer(
      lifecycle,
      config,
      { logger, metrics: createMetrics({ processMetrics: true }) },
      {},
    );
  });
}

function corsHeaders(origin: string): Readonly<Record<string, string>> {
  return {
    'access-control-allow-origin': origin,
    'access-control-allow-credentials': 'true',
    'access-control-allow-headers': 'authorization,content-type,x-namespace',
  };
}

async function answer(
  request: IncomingMessage,
  response: ServerResponse,
  codec: PayloadCodec,
): Promise<void> {
  if (request.method === 'OPTIONS') {
    response.writeHead(204).end();
  } else if (request.method === 'POST' && /^\/decode(\?|$)/.test(request.url ?? '')) {
    const { payloads } = Payloads.fromObject((await json(request)) as Record<string, unknown>);
    const decoded = Payloads.create({ payloads: await codec.decode(payloads) });
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify(Payloads.toObject(decoded, { bytes: String })));
  } else {
    response.writeHead(404).end();
  }
}

if (require.main === module) void runCodecServer();
