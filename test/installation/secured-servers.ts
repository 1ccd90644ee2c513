import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { createServer, type Server } from 'node:tls';
import { startKafka, type KafkaServer } from '../../src/dev/kafka';
import type { Certificates } from '../support/certificates';

export const PASSWORD = 'a-password';
const KAFKA_USERS = [
  'tekil-orders',
  'tekil-fill-bridge',
  'tekil-venue-adapter',
  'adapter-b',
  'relay',
  'admin',
  'stranger',
];

/** Kafka with SASL, client certificates and ACLs. Its other listener is for the test itself. */
export async function startSecuredKafka(
  dataDir: string,
  { ca, keyAndCert }: Certificates,
  port: number,
): Promise<KafkaServer> {
  return startKafka({
    dataDir,
    securedListener: {
      port,
      users: Object.fromEntries(KAFKA_USERS.map((user) => [user, PASSWORD])),
      properties: [
        'sasl.enabled.mechanisms=SCRAM-SHA-512',
        'listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;',
        'ssl.client.auth=required',
        ...['keystore', 'truststore'].map((store) => `ssl.${store}.type=PEM`),
        `ssl.keystore.location=${keyAndCert}`,
        `ssl.truststore.location=${ca}`,
        'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users=User:ANONYMOUS;User:admin',
      ],
    },
  });
}

/** Temporal's development server has no TLS, so a proxy in front of it asks for client certificates. */
export async function startTlsProxy(target: string, { ca, cert, key }: Certificates): Promise<Server> {
  const [ca_, cert_, key_] = [ca, cert, key].map((file) => readFileSync(file));
  const port = Number(target.split(':')[1]);
  const options = { ca: ca_, cert: cert_, key: key_, requestCert: true, ALPNProtocols: ['h2'] };
  const server = createServer(options, (client) => {
    const upstream = connect(port, '127.0.0.1');
    client.on('error', () => upstream.destroy()).pipe(upstream);
    upstream.on('error', () => client.destroy()).pipe(client);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return server;
}
