import java.lang.reflect.InvocationTargetException;
import java.util.List;
import org.openapitools.client.*;
import org.openapitools.client.api.*;
import org.openapitools.client.model.*;

/** Uses the client that OpenAPI Generator generates. trade.py does the same, and prints the same. */
public class Trade {
  public static void main(String[] arguments) throws Exception {
    var client = connect("KEY");
    var orders = new OrdersApi(client);
    var order = new OrderRequest()
        .clientOrderId("java")
        .symbol("EURUSD")
        .side(OrderRequest.SideEnum.BUY)
        .quantity("10")
        .type(OrderRequest.TypeEnum.MARKET)
        .timeInForce(OrderRequest.TimeInForceEnum.GTC);
    for (int i = 0; i < 2; i++) {
      var answer = orders.submitOrderWithHttpInfo(order, null);
      var replayed = answer.getHeaders().getOrDefault("idempotency-replayed", List.of("false")).get(0);
      System.out.println(answer.getStatusCode() + " " + answer.getData().getStatus() + " " + replayed);
    }

    var positions = new PositionsApi(client);
    List<Fill> fills;
    while ((fills = ((FillPage) call(positions, "listFills")).getFills()).isEmpty()) Thread.sleep(200);
    for (var fill : fills) System.out.println("filled " + fill.getQuantity() + " at " + fill.getPrice());

    try {
      orders.submitOrder(order.quantity("11"), null);
    } catch (ApiException error) {
      System.out.println(Problem.fromJson(error.getResponseBody()).getCode());
    }
    var result = orders.submitOrders(new OrderBatch().addOrdersItem(order)).getResults().get(0);
    System.out.println(result.getOrderResultCase3().getBody().getCode());
    System.out.println(orders.listOrderGroups(null, null, "open", null).getGroups().size() + " groups");

    // Reads every answer that needs no argument.
    int read = 0;
    var operator = new OperatorApi(connect("OPERATOR_KEY"));
    for (var api : List.of(orders, positions, new MoneyApi(client), new MarketApi(client), new AccessApi(client), operator)) {
      for (var method : api.getClass().getMethods()) {
        if (!method.getName().matches("(get|list).*WithHttpInfo")) continue;
        try {
          call(api, method.getName());
          read++;
        } catch (InvocationTargetException error) {
          // A missing argument or an error of the API. An answer that can't be read throws something else.
          if (!(error.getCause() instanceof ApiException cause) || cause.getCode() == 200) throw error;
        }
      }
    }
    System.out.println(read);
  }

  static ApiClient connect(String key) {
    var client = new ApiClient().setBasePath(System.getenv("API")).setReadTimeout(60_000);
    client.setBearerToken(System.getenv(key));
    return client;
  }

  /** Calls an operation with null for each of its parameters. */
  static Object call(Object api, String name) throws Exception {
    for (var method : api.getClass().getMethods()) {
      if (method.getName().equals(name)) return method.invoke(api, new Object[method.getParameterCount()]);
    }
    throw new NoSuchMethodException(name);
  }
}
