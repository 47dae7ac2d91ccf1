using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Walrus.Client;

namespace Walrus.EndToEnd.Tests.Workers;

/// <summary>A service with two queues, which runs in a process of its own. It prints a <see cref="HandlerCall"/> for each step.</summary>
internal static class ShopWorker
{
    public const string Command = "shop-worker";
    public const string Unordered = "unordered";
    public const int Concurrency = 24;

    private static readonly TimeSpan LockDuration = TimeSpan.FromSeconds(4);

    public static IReadOnlyList<(string Topic, string Group)> Queues { get; } = [("orders", "billing"), ("mail", "mailers")];

    public static async Task RunAsync(string servers, bool ordersByKey)
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddWalrus(servers)
            .AddQueueHandler<Placed, Handler<Placed>>("orders", "billing", Configure)
            .AddQueueHandler<Paid, Handler<Paid>>("orders", "billing")
            .AddQueueHandler<ShopEvent, Handler<ShopEvent>>("mail", "mailers", Configure);
        await builder.Build().RunAsync();

        void Configure(QueueOptions queue)
        {
            queue.Concurrency = Concurrency;
            queue.OrderByKey = ordersByKey;
            queue.DeliveryLimit = 3;
            queue.Backoff = TimeSpan.Zero;
            queue.LockDuration = LockDuration;
            queue.HandlerTimeout = 4 * LockDuration;
            queue.ShutdownTimeout = TimeSpan.FromSeconds(1);
        }
    }

    private sealed class Handler<T> : IRecordHandler<T>
        where T : ShopEvent
    {
        public async Task HandleAsync(QueueRecord<T> record, CancellationToken cancellationToken)
        {
            Print(CallStep.Began);
            try
            {
                await BehaveAsync(record.Value.Behaviour, record.DeliveryCount, cancellationToken);
                Print(CallStep.Succeeded);
            }
            catch
            {
                Print(CallStep.Failed);
                throw;
            }

            void Print(CallStep step) => Console.WriteLine(
                new HandlerCall(Stopwatch.GetTimestamp(), Environment.ProcessId, step, record.Topic, record.Value).ToLine());
        }

        private static async Task BehaveAsync(Behaviour behaviour, int attempt, CancellationToken cancellationToken)
        {
            switch (behaviour)
            {
                case Behaviour.Slow:
                    await Task.Delay(TimeSpan.FromMilliseconds(300), cancellationToken);
                    break;
                case Behaviour.Blocks:
                    Block(TimeSpan.FromSeconds(1));
                    break;
                case Behaviour.BlocksBeyondItsLock:
                    Block(2 * LockDuration);
                    break;
                case Behaviour.Hangs:
                case Behaviour.HangsOnce when attempt == 1:
                    await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
                    break;
                case Behaviour.Throws:
                case Behaviour.ThrowsOnce when attempt == 1:
                    throw new IOException("the database is down");
                case Behaviour.Crashes:
                    await Task.Delay(TimeSpan.FromMilliseconds(500), cancellationToken);
                    Process.GetCurrentProcess().Kill();
                    break;
                default:
                    break;
            }
        }

        /// <summary>The thread pool does not notice this kind of wait, as with a synchronous database driver.</summary>
        private static void Block(TimeSpan time)
        {
            using ManualResetEvent never = new(initialState: false);
            never.WaitOne(time);
        }
    }
}
