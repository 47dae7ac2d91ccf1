using Confluent.Kafka;
using Walrus.Samples.Shop;

// An ordinary Kafka service. Only its test, tests/Walrus.Broker.Tests/ShopTests.cs, references Walrus.
WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
ClientConfig kafka = new() { BootstrapServers = builder.Configuration["Kafka"] ?? "127.0.0.1:8080" };
builder.Services.AddSingleton(kafka);
builder.Services.AddSingleton(_ => new ProducerBuilder<string, string>(kafka).Build());
builder.Services.AddHostedService<Billing>();

WebApplication app = builder.Build();
app.MapPost("/orders/{id}/{item}", async (string id, string item, IProducer<string, string> producer) =>
{
    await producer.ProduceAsync("orders", new() { Key = id, Value = item });
    return Results.Accepted();
});
await app.RunAsync();
