import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.net.spi.InetAddressResolverProvider;
import java.util.stream.Stream;

/**
 * Turns off reverse DNS lookups. Before it connects, QuickFIX/J looks up the name of a configured IP address, and then resolves
 * that name. A name with several addresses would lead to another host, and a slow lookup would delay each logon.
 */
public class ForwardOnlyResolver extends InetAddressResolverProvider {
  @Override public String name() { return "forward only"; }

  @Override
  public InetAddressResolver get(Configuration configuration) {
    return new InetAddressResolver() {
      @Override
      public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) throws UnknownHostException {
        return configuration.builtinResolver().lookupByName(host, policy);
      }

      /** Java then uses the address as its name. */
      @Override
      public String lookupByAddress(byte[] address) throws UnknownHostException {
        throw new UnknownHostException("reverse lookups are turned off");
      }
    };
  }
}
