using System.Net;
using Walrus.Testing;

namespace Walrus.Node.Tests.Hosting;

public sealed class LookupThreadsTests
{
    /// <summary>Also fails if a .NET update renames the activity source of its lookups.</summary>
    [Fact]
    public async Task Lookup_OfAnyLibrary_ReservesAThreadUntilItEnds()
    {
        AsyncLocal<bool> isThisTest = new() { Value = true };
        List<int> own = [];
        int reserved = 0;
        using LookupThreads threads = new(additional =>
        {
            Volatile.Write(ref reserved, additional);
            if (isThisTest.Value)
            {
                own.Add(additional);
            }
        });

        await Dns.GetHostAddressesAsync("localhost");

        own[0].ShouldBePositive();
        await Wait.UntilAsync(() => Volatile.Read(ref reserved) == 0);
    }
}
