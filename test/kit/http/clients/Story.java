import java.util.List;
import java.util.Objects;

import com.fasterxml.jackson.databind.ObjectMapper;

import ledger.model.BalanceInput;
import ledger.model.DepositInput;
import ledger.model.TaggedBigInt;
import ledger.model.TransferInput;
import shop.model.BuyInput;
import shop.model.HoldInput;
import shop.model.MyOrdersInput;
import till.model.PayInput;

/** `java Story <origin> <token>` uses the Java clients of OpenAPI Generator. */
public class Story
{
    public static void main(final String[] args) throws Exception
    {
        buySeats(args[0], args[1]);
        moveMoney(args[0]);
        useTill(args[0]);
    }

    static void refusal(final String label, final int status, final String body) throws Exception
    {
        System.out.println(label + " " + status + " " + new ObjectMapper().readTree(body).get("code").asText());
    }

    static void buySeats(final String origin, final String token) throws Exception
    {
        final var client = new shop.ApiClient();
        client.updateBaseUri(origin + "/shop");
        System.out.println("seats " + new shop.api.QueriesApi(client).seats().size());
        hold(new shop.api.CommandsApi(client), "X1", "visitor");

        client.setRequestInterceptor((request) -> request.header("Authorization", "Bearer " + token));
        final var commands = new shop.api.CommandsApi(client);
        final var queries = new shop.api.QueriesApi(client);
        for (final var seat : List.of("X1", "X2", "X3", "X1"))
        {
            hold(commands, seat, "taken");
        }
        System.out.println("holds " + String.join(" ", queries.myHolds().stream().map((each) -> each.getSeat()).toList()));
        for (int i = 0; i < 2; i++)
        {
            final var order = commands.buy(new BuyInput().card("visa"), "order-1");
            System.out.printf("bought %.0f %.0f%n", order.getId(), order.getAmount());
        }
        while (true)
        {
            final var order = queries.myOrders(new MyOrdersInput()).getRows().getFirst();
            if (!order.getStatus().getValue().equals("paying"))
            {
                System.out.printf("%s %.0f %.0f %s%n", order.getStatus(), order.getId(), order.getAmount(), order.getChargeId());
                return;
            }
            Thread.sleep(50);
        }
    }

    static void hold(final shop.api.CommandsApi commands, final String seat, final String label) throws Exception
    {
        try
        {
            commands.hold(new HoldInput().seat(seat), (String)null);
        }
        catch (final shop.ApiException error)
        {
            refusal(label, error.getCode(), error.getResponseBody());
        }
    }

    static void moveMoney(final String origin) throws Exception
    {
        final var client = new ledger.ApiClient();
        client.updateBaseUri(origin + "/ledger");
        final var commands = new ledger.api.CommandsApi(client);
        final var deposit = new DepositInput().account("ada").amount(new TaggedBigInt().$bigint("" + ((1L << 53) + 1)));
        System.out.println("deposited " + commands.deposit(deposit, "deposit-1").getBalance().get$Bigint());
        final var amount = new TaggedBigInt().$bigint("123456789");
        try
        {
            commands.transfer(new TransferInput().from("bob").to("ada").amount(amount), "transfer-0");
        }
        catch (final ledger.ApiException error)
        {
            refusal("overdrawn", error.getCode(), error.getResponseBody());
        }
        for (int i = 0; i < 2; i++)
        {
            commands.transfer(new TransferInput().from("ada").to("bob").amount(amount), "transfer-1");
        }
        for (final var account : List.of("ada", "bob"))
        {
            final var balance = new ledger.api.QueriesApi(client).balance(new BalanceInput().account(account));
            System.out.println(account + " " + balance.get$Bigint());
        }
    }

    static void useTill(final String origin) throws Exception
    {
        final var client = new till.ApiClient();
        client.updateBaseUri(origin + "/till");
        final var commands = new till.api.CommandsApi(client);
        final var queries = new till.api.QueriesApi(client);
        final var paid = commands.pay(new PayInput().cents(123_456_789.0), "pay-1");
        final var note = Objects.requireNonNullElse(paid.getNote(), "without a note");
        System.out.printf("till %.0f %d %.0f %s%n", paid.getCents(), paid.getAtMs(), paid.getChange(), note);
        try
        {
            commands.pay(new PayInput().cents(-1.0), "pay-2");
        }
        catch (final till.ApiException error)
        {
            refusal("refused", error.getCode(), error.getResponseBody());
        }
        System.out.println(queries.greet("\"ada\"").getText());
        final var stock = queries.stock();
        final var price = stock.getPrices().get$Map().getFirst();
        System.out.printf(
            "stock %s %s %d %d %s %.0f %s%n",
            price.get(0),
            price.get(1),
            stock.getSizes().get$Set().getFirst(),
            stock.getSince().get$Date().toInstant().toEpochMilli(),
            stock.getShelf().getFirst(),
            stock.getWeight(),
            stock.getCategories().getFirst().getChildren().getFirst().getName());
    }
}
