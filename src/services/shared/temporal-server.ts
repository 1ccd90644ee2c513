import type { TemporalConfig } from '../../config/config';
import type { TemporalServer } from '../../temporal/connection';
import { createEncryptionCodec } from '../../temporal/payload-encryption';

/** How to reach the Temporal server of the configuration. */
export function temporalServer(config: TemporalConfig): TemporalServer {
  const { TEMPORAL_ENCRYPTION_KEYS_FILE: keyFile } = config;
  const { TEMPORAL_TLS_CA_FILE: ca, TEMPORAL_TLS_CERT_FILE: crt, TEMPORAL_TLS_KEY_FILE: key } = config;
  const tls = {
    ...(ca === undefined ? {} : { serverRootCACertificate: Buffer.from(ca) }),
    ...(crt === undefined || key === undefined
      ? {}
      : { clientCertPair: { crt: Buffer.from(crt), key: Buffer.from(key) } }),
  };
  return {
    address: config.TEMPORAL_ADDRESS,
    namespace: config.TEMPORAL_NAMESPACE,
    ...(config.TEMPORAL_TLS ? { tls } : {}),
    ...(keyFile === undefined
      ? {}
      : { codec: createEncryptionCodec(keyFile, config.TEMPORAL_REQUIRE_ENCRYPTION) }),
    ...(config.TEMPORAL_API_KEY === undefined ? {} : { apiKey: config.TEMPORAL_API_KEY }),
  };
}
