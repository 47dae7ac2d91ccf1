// The manual shows the marked regions of each recipe, which together are a complete Program.cs.
using Walrus.Samples.Recipes;

Dictionary<string, Func<Task>> recipes = new(StringComparer.OrdinalIgnoreCase)
{
    [nameof(Queues)] = Queues.RunAsync,
    [nameof(Events)] = Events.RunAsync,
    [nameof(Renaming)] = Renaming.RunAsync,
    [nameof(Transactions)] = Transactions.RunAsync,
    [nameof(Schemas)] = Schemas.RunAsync,
    [nameof(AvroValues)] = AvroValues.RunAsync,
    [nameof(Compaction)] = Compaction.RunAsync,
    [nameof(Grants)] = Grants.RunAsync,
    [nameof(Outbox)] = Outbox.RunAsync,
    [nameof(Database)] = Database.RunAsync,
};
if (args is not [string name] || !recipes.TryGetValue(name, out Func<Task>? recipe))
{
    await Console.Error.WriteLineAsync($"Name one recipe: {string.Join(", ", recipes.Keys)}");
    return 2;
}

await recipe();
return 0;
