import { fromMaven } from '../../../src/dev/programs/maven';
import type { Program } from '../../../src/dev/programs/program';
import { pythonPackage } from './python-package';

/** The PYTHONPATH for the generator, and for the clients that it writes. Its programs are in `bin`. */
export const pythonGenerator = pythonPackage('openapi-python-client', 'openapi-python-client', '0.29.1');

const JAVA_VERSION = '7.27.0';

/** The folder with the generator's jar file. */
export const javaGenerator: Program<string> = {
  name: 'OpenAPI Generator',
  remedy: 'it can only be downloaded',
  sources: [
    fromMaven(`openapi-generator-${JAVA_VERSION}`, 30, [
      `org.openapitools:openapi-generator-cli:${JAVA_VERSION}`,
    ]),
  ],
};

export const JAVA_GENERATOR_JAR = `openapi-generator-cli-${JAVA_VERSION}.jar`;

/** The folder with the libraries that a generated client imports, in the versions of its pom.xml. */
export const javaClientLibraries: Program<string> = {
  name: 'the libraries of a Java client',
  remedy: 'they can only be downloaded',
  sources: [
    fromMaven(`openapi-client-libraries-${JAVA_VERSION}`, 7, [
      'com.google.code.findbugs:jsr305:3.0.2',
      'com.google.code.gson:gson:2.10.1',
      'com.squareup.okhttp3:logging-interceptor:4.12.0',
      'io.gsonfire:gson-fire:1.9.0',
      'jakarta.annotation:jakarta.annotation-api:1.3.5',
      'org.openapitools:jackson-databind-nullable:0.2.13',
    ]),
  ],
};
