using Walrus.Broker.Configuration;
using Walrus.Testing.Programs;
using Walrus.Testing.Transcripts;

namespace Walrus.Node.Tests.Wire;

/// <summary>The whole client protocol, command by command, as one conversation with one node: protocol.txt, beside this file.</summary>
public sealed class TranscriptTests
{
    [Fact]
    public async Task Requests_OfEveryCommand_GetTheAnswersOfTheTranscript()
    {
        await using NodeFixture node =
            await NodeFixture.StartAsync(new NodeOptions { NodeId = new NodeId(7), MonitorInterval = TimeSpan.FromMilliseconds(10) });
        using RawConnection client = await node.ConnectAsync();
        await Transcript.CheckAsync(
            RepositoryFile.PathOf("tests/Walrus.Node.Tests/Wire/protocol.txt"), new Transcript(client.AskAsync).PlayAsync);
    }
}
