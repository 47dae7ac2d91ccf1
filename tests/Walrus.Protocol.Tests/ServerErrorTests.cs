namespace Walrus.Protocol.Tests;

public sealed class ServerErrorTests
{
    [Theory]
    [InlineData("disk full", ServerErrorCode.Other)]
    [InlineData("", ServerErrorCode.Other)]
    [InlineData("topic requires is there already", ServerErrorCode.Other)]
    [InlineData("PUT requires a payload", ServerErrorCode.InvalidRequest)]
    [InlineData("GET takes no further arguments", ServerErrorCode.InvalidRequest)]
    [InlineData("invalid topic name unavailable", ServerErrorCode.InvalidRequest)]
    [InlineData("invalid settings: unknown setting x may not read topic y", ServerErrorCode.InvalidRequest)]
    [InlineData("invalid frame length", ServerErrorCode.InvalidFrameLength)]
    [InlineData("invalid frame length: 9 bytes", ServerErrorCode.InvalidFrameLength)]
    [InlineData("invalid utf-8", ServerErrorCode.InvalidUtf8)]
    [InlineData("unknown command", ServerErrorCode.UnknownCommand)]
    [InlineData("unknown topic unavailable", ServerErrorCode.UnknownTopic)]
    [InlineData("unknown partition 1 of topic t", ServerErrorCode.UnknownPartition)]
    [InlineData("unknown segment 1 of topic t", ServerErrorCode.UnknownSegment)]
    [InlineData("unknown group may of topic not", ServerErrorCode.UnknownGroup)]
    [InlineData("unknown node 5", ServerErrorCode.UnknownNode)]
    [InlineData(AccessErrors.LogIn, ServerErrorCode.NotAuthenticated)]
    [InlineData(AccessErrors.WrongNameOrPassword, ServerErrorCode.AuthenticationFailed)]
    [InlineData(AccessErrors.NeedsTls, ServerErrorCode.TlsRequired)]
    [InlineData("too many connections", ServerErrorCode.TooManyConnections)]
    [InlineData("unavailable", ServerErrorCode.Unavailable)]
    [InlineData(ErrorTexts.EndUnavailable, ServerErrorCode.Unavailable)]
    [InlineData("outcome unknown: it may not be stored", ServerErrorCode.OutcomeUnknown)]
    [InlineData("outcome unknown: the partition does not know this producer", ServerErrorCode.UnknownProducer)]
    [InlineData("out of order: expected 7", ServerErrorCode.OutOfOrderSequence)]
    [InlineData("fenced by epoch 2", ServerErrorCode.ProducerFenced)]
    [InlineData("too many producers", ServerErrorCode.TooManyProducers)]
    public void Classify_WireError_ReturnsItsCode(string message, ServerErrorCode code) => ServerErrors.Classify(message).ShouldBe(code);

    [Theory]
    [InlineData("read topic orders", true)]
    [InlineData("describe topic orders", false)]
    [InlineData("read topic orders2", false)]
    public void IsReadDenied_OfADenial_MatchesOnlyReadsOfThatTopic(string denied, bool expected) =>
        ServerErrors.IsReadDenied(AccessErrors.MayNot("shop", denied), new TopicName("orders")).ShouldBe(expected);

    [Theory]
    [InlineData("shop")]
    [InlineData("unavailable")]
    [InlineData("invalid")]
    [InlineData("PRODUCE")]
    [InlineData("unknown topic")]
    [InlineData("outcome unknown")]
    [InlineData("not authenticated")]
    [InlineData("Doe: Jane")]
    public void Classify_UserNameThatResemblesAnError_IsAccessDenied(string user) =>
        ServerErrors.Classify(AccessErrors.MayNot(user, "read topic unavailable")).ShouldBe(ServerErrorCode.AccessDenied);
}
