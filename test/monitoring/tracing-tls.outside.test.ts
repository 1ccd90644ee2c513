import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { dirname } from 'node:path';
import { silentLogger } from '../../src/platform/logger';
import { createMetrics } from '../../src/platform/metrics';
import { startTracing } from '../../src/platform/start-tracing';
import { step } from '../../src/platform/tracing';
import { createCertificates } from '../support/certificates';
import { testWith } from '../support/outside';

testWith('openssl')(
  'spans reach a collector that has its own authority, and asks for a certificate',
  async () => {
    const files = createCertificates();
    const [ca, cert, key] = [files.ca, files.cert, files.key].map((file) => readFileSync(file));
    const paths: unknown[] = [];
    const collector = createServer({ ca, cert, key, requestCert: true }, (request, response) => {
      paths.push(request.url);
      request.resume().on('end', () => response.end());
    });
    await once(collector.listen(0, '127.0.0.1'), 'listening');
    const env = {
      OTEL_EXPORTER_OTLP_ENDPOINT: `https://127.0.0.1:${(collector.address() as AddressInfo).port}`,
      OTEL_EXPORTER_OTLP_CERTIFICATE: files.ca,
      OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE: files.cert,
      OTEL_EXPORTER_OTLP_TRACES_CLIENT_KEY: files.key,
    };
    Object.assign(process.env, env);
    try {
      const parts = { logger: silentLogger(), metrics: createMetrics(), logsDiagnostics: false };
      const stop = await startTracing({ service: 'test', namespace: 'live', ...parts });
      await step('order:acme:a', 'store', () => Promise.resolve());
      await stop();
    } finally {
      for (const name of Object.keys(env)) Reflect.deleteProperty(process.env, name);
      collector.close().closeAllConnections();
      rmSync(dirname(files.ca), { recursive: true });
    }
    expect(paths).toEqual(['/v1/traces']);
  },
);
