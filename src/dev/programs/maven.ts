import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { run, which } from './commands';
import { fromCondaForge } from './conda-forge';
import { DOWNLOAD_TIMEOUT_MS, downloadOnce, findDownload, type Downloader } from './downloads';
import { java, type JavaProgram } from './java';
import { packageHint, provide, type Program, type Source } from './program';

/** Name a file of certificate authorities for other programs, e.g. behind a company's proxy. */
const AUTHORITY_VARIABLES = ['SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS'];

const SLF4J_VERSION = '2.0.20';
/** The API is named too: a program may ask for version 1, which wouldn't find this logger and would log nothing. */
const LOGGING = [`org.slf4j:slf4j-api:${SLF4J_VERSION}`, `org.slf4j:slf4j-simple:${SLF4J_VERSION}`];

/** Writes a trust store with Java's own authorities and those of the given PEM files. */
const WRITE_TRUST_STORE = `
import java.io.*;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;

class Trust {
  public static void main(String[] files) throws Exception {
    var password = "changeit".toCharArray();
    var store = KeyStore.getInstance(new File(System.getProperty("java.home"), "lib/security/cacerts"), password);
    for (var file : files) {
      for (var each : CertificateFactory.getInstance("X.509").generateCertificates(new FileInputStream(file))) {
        store.setCertificateEntry("added-" + store.size(), each);
      }
    }
    try (var out = new FileOutputStream("cacerts")) { store.store(out, password); }
  }
}`;

const maven: Program<string> = {
  name: 'Maven',
  remedy: `install it (${packageHint({ apt: 'maven', brew: 'maven' })})`,
  sources: [
    { find: () => which('mvn') },
    // Its only dependency is Java, which the machine may have.
    fromCondaForge({ name: 'maven', version: '3.9.16', megabytes: 9, alone: true }, (folder) =>
      join(folder, 'bin', 'mvn'),
    ),
  ],
};

/** Jar files from Maven, as a folder. @param artifacts `group:name:version` of each; an archive adds its type, such as `:zip` */
export function fromMaven(name: string, megabytes: number, artifacts: readonly string[]): Source<string> {
  return {
    find: () => findDownload(name),
    download: {
      origin: `with Maven (${name}, ${megabytes} MB)`,
      needs: [java, maven],
      run: (downloader) => downloadOnce(name, (folder) => downloadJars(folder, artifacts, downloader)),
    },
  };
}

/** Downloads jar files, and those that they need. */
async function downloadJars(
  folder: string,
  artifacts: readonly string[],
  downloader: Downloader,
): Promise<void> {
  const work = join(folder, 'maven');
  mkdirSync(work);
  writeFileSync(join(work, 'pom.xml'), pomOf(artifacts));
  const env = await environmentOf(await provide(java, downloader), work);
  // A temporary repository, because the user's own may be read-only.
  const options = ['-q', '-B', `-Dmaven.repo.local=${work}`, `-DoutputDirectory=${folder}`];
  await run(await provide(maven, downloader), [...options, 'dependency:copy-dependencies'], {
    timeoutMs: DOWNLOAD_TIMEOUT_MS,
    signal: downloader.signal,
    cwd: work,
    env,
  });
  rmSync(work, { recursive: true });
}

/** Maven finds the machine's Java by itself. A downloaded one has to be named, and lacks the machine's authorities. */
async function environmentOf({ path, downloadedHome }: JavaProgram, cwd: string): Promise<NodeJS.ProcessEnv> {
  // Java's optimising compiler costs more than it gains in so short a run.
  const options = `-XX:TieredStopAtLevel=1 ${process.env['MAVEN_OPTS'] ?? ''}`;
  if (downloadedHome === undefined) return { MAVEN_OPTS: options };
  const authorities = AUTHORITY_VARIABLES.map((name) => process.env[name] ?? '').filter((file) =>
    existsSync(file),
  );
  writeFileSync(join(cwd, 'Trust.java'), WRITE_TRUST_STORE);
  await run(path, ['Trust.java', ...authorities.map((file) => resolve(file))], {
    timeoutMs: DOWNLOAD_TIMEOUT_MS,
    cwd,
  });
  const trust = '-Djavax.net.ssl.trustStore=cacerts -Djavax.net.ssl.trustStorePassword=changeit';
  return { JAVA_HOME: downloadedHome, MAVEN_OPTS: `${trust} ${options}` };
}

/** Nothing is built. All programs log with slf4j-simple. */
function pomOf(artifacts: readonly string[]): string {
  const dependencies = [...artifacts, ...LOGGING].map((artifact) => {
    const [group, name, version, type = 'jar'] = artifact.split(':');
    // An archive contains all that it needs.
    const [excludedGroup, excludedName] = type === 'jar' ? ['org.slf4j', 'slf4j-jdk14'] : ['*', '*'];
    return `    <dependency>
      <groupId>${group}</groupId>
      <artifactId>${name}</artifactId>
      <version>${version}</version>
      <type>${type}</type>
      <exclusions>
        <exclusion>
          <groupId>${excludedGroup}</groupId>
          <artifactId>${excludedName}</artifactId>
        </exclusion>
      </exclusions>
    </dependency>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>tekil</groupId>
  <artifactId>programs</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
${dependencies.join('\n')}
  </dependencies>
</project>
`;
}
