// docs/testing.md shows the lines between the two markers.
// <readme>
using Microsoft.AspNetCore.Mvc.Testing;
using Walrus.Samples.Shop;

namespace Walrus.Broker.Tests;

public sealed class ShopTests
{
    [Fact]
    public async Task Orders_SeededOrPosted_GetInvoices()
    {
        await using var broker = await WalrusBroker.StartAsync();
        await broker.TestKit.SeedAsync("orders", new WalrusRecord("1", "herring"));
        await using WebApplicationFactory<Billing> shop = new();
        using var http = shop.WithWebHostBuilder(web => web.UseSetting("Kafka", broker.Address)).CreateClient();

        await http.PostAsync(new Uri("/orders/2/mussels", UriKind.Relative), content: null);

        await broker.TestKit.WaitForGroupAsync("billing", "orders");
        var invoices = await broker.TestKit.WaitForRecordsAsync("invoices", count: 2);
        Assert.Equal(["invoice for herring", "invoice for mussels"], invoices.Select(record => record.Value));
    }
}
// </readme>
