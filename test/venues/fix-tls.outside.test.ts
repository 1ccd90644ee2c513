import { readFileSync } from 'node:fs';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { createServer, type TLSSocket } from 'node:tls';
import { silentLogger } from '../../src/platform/logger';
import { openTlsTunnel } from '../../src/fix/tls-tunnel';
import { createCertificates } from '../support/certificates';
import { testWith } from '../support/outside';

/** Sends a word through the tunnel to a venue that repeats it. Resolves with the answer, or '' if there is none. */
async function ask(isTrusted: boolean, host: string): Promise<string> {
  const files = createCertificates();
  const [ca, cert, key] = [files.ca, files.cert, files.key].map((path) => readFileSync(path, 'utf8'));
  const venue = createServer(
    { cert, key, ca, requestCert: true, rejectUnauthorized: true },
    (socket: TLSSocket) => socket.pipe(socket),
  );
  await new Promise<void>((resolve) => venue.listen(0, '127.0.0.1', resolve));
  const { port } = venue.address() as AddressInfo;
  const tunnel = await openTlsTunnel(
    { host, port, ca: isTrusted ? ca : undefined, cert, key },
    silentLogger(),
  );
  const answer = await new Promise<string>((resolve) => {
    const socket: Socket = connect(tunnel.address.port, tunnel.address.host);
    socket.write('logon');
    socket.once('data', (data) => {
      resolve(data.toString());
      socket.destroy();
    });
    socket.once('close', () => {
      resolve('');
    });
  });
  await tunnel.close();
  await new Promise((resolve) => venue.close(resolve));
  return answer;
}

testWith('openssl').each(['localhost', '127.0.0.1'])(
  'a FIX session reaches the venue at %s over TLS',
  async (host) => {
    expect(await ask(true, host)).toBe('logon');
  },
);

testWith('openssl')('nothing is sent to a venue whose certificate nobody trusts', async () => {
  expect(await ask(false, 'localhost')).toBe('');
});
