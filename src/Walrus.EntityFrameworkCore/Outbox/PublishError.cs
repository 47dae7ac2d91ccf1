using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.EntityFrameworkCore.Outbox;

/// <summary>Why a record was not published, as text that every database can store.</summary>
internal sealed record PublishError(string Type, string Message)
{
    public static PublishError Of(Exception failure, OutboxRecord row)
    {
        string type = failure is ServerErrorException rejection ? rejection.Code.ToString() : failure.GetType().Name;
        string message = failure.Message + AdviceFor(failure, row);
        IEnumerable<char> storable = message.Take(OutboxRecord.ErrorLengthMax)
            .Select(static letter => char.IsControl(letter) || char.IsSurrogate(letter) ? ' ' : letter);
        return new(type, string.Concat(storable));
    }

    /// <summary>Returns the fix for an error whose own message does not name it.</summary>
    private static string AdviceFor(Exception failure, OutboxRecord row) => failure switch
    {
        ServerErrorException { Code: ServerErrorCode.InvalidFrameLength } => ". Raise the topic's max.message.bytes.",
        UnknownTopicException when row.DeliverAt is not null => ". The record has a DeliverAt, so create the topic and then its schedule.",
        UnknownTopicException => ". Create the topic.",
        _ => "",
    };
}
