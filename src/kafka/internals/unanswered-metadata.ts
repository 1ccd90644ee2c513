/**
 * If the last broker is lost during an admin client's request for metadata, kafkajs goes on with null and throws a TypeError. That
 * would end a starting process. Now the failure counts as an outage.
 */
import Cluster from 'kafkajs/src/cluster';
import { SilentBrokerError } from '../errors';

const { metadata: readMetadata } = Cluster.prototype;
Cluster.prototype.metadata = async function (options) {
  const metadata = await readMetadata.call(this, options);
  if (metadata === null) throw new SilentBrokerError('no broker has returned the metadata');
  return metadata;
};
