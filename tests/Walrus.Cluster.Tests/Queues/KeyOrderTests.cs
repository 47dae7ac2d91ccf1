using Walrus.Cluster.Queues;

namespace Walrus.Cluster.Tests.Queues;

public sealed class KeyOrderTests
{
    [Fact]
    public void KeyOrder_UnderRandomOperationsWithFewHashes_MatchesAList()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            (System.Random random, KeyOrder order, List<Item> model) = (new(seed), new(), []);
            for (int step = 0; step < 120; step++)
            {
                Offset any = model is [] ? Offset.Zero : model[random.Next(model.Count)].At;
                switch (random.Next(20))
                {
                    case < 10:
                        model.Add(new Item(new Offset(step), random.Next(4) is > 0 and var hash ? (ulong)hash : null));
                        order.Add(model[^1].At, model[^1].Hash, new(model[^1].At, default, new byte[step]));
                        break;
                    case < 14:
                        model = model.ConvertAll(item => item.At == any ? item with { IsDelivered = true } : item);
                        order.MarkDelivered(any);
                        break;
                    case < 19:
                        model.RemoveAll(item => item.At == any);
                        order.Remove(any);
                        break;
                    default:
                        model.RemoveAll(item => item.At < any);
                        order.RemoveBelow(any);
                        break;
                }

                ShouldMatch(order, model, any);
            }
        }
    }

    [Fact]
    public void WaitingRecords_InAResponse_SurviveEncoding()
    {
        WaitingRecords waiting = new(9, IsAtLimit: true, [new(new Offset(4), DeliveryCount: 2, Waiting: 9)]);
        QueueRpcResponse response = QueueRpcResponse.Done with { Places = [default, new() { Waiting = waiting }] };

        QueueRpcResponse decoded = QueueResponseCodec.Decode(QueueResponseCodec.Encode(response, isWhole: true).Span).ShouldNotBeNull();

        decoded.Places[0].Waiting.ShouldBeNull();
        (decoded.Places[1].Waiting! with { Keys = waiting.Keys }).ShouldBe(waiting);
        decoded.Places[1].Waiting!.Keys.ShouldHaveSingleItem().ShouldBe(waiting.Keys[0]);
    }

    private static void ShouldMatch(KeyOrder order, List<Item> model, Offset start)
    {
        List<Item> first = model.FindAll(item => item.Hash is null || model.Find(other => other.Hash == item.Hash) == item);
        model.Where(item => order.IsFirst(item.At)).ShouldBe(first);
        (order.FindReady(start)?.At).ShouldBe(first.Find(item => !item.IsDelivered && item.At >= start)?.At);
        order.Waiting.ShouldBe(model.Except(first).Count(static item => !item.IsDelivered));
        (order.CachedBytes != 0).ShouldBe(model.Exists(static item => !item.IsDelivered));
        order.Blocking.Order().ShouldBe(
            from same in model.GroupBy(static item => item.Hash)
            where same.Key is not null && same.Skip(1).Any()
            select (same.First().At, same.Count() - 1));
    }

    private sealed record Item(Offset At, ulong? Hash, bool IsDelivered = false);
}
