using System.Buffers.Binary;
using System.Text;

namespace Walrus.EntityFrameworkCore.Tests.SqlServer;

internal enum TdsKind
{
    Batch = 1,
    Procedure = 3,
    Attention = 6,
    Transaction = 14,
    Login = 16,
    PreLogin = 18,
}

/// <summary>One message of SqlClient. <paramref name="ResetsSession"/> marks the first after a connection has left its pool.</summary>
internal sealed record TdsRequest(TdsKind Kind, bool ResetsSession, byte[] Message)
{
    /// <summary>What follows the headers of a batch, a procedure call or a transaction request.</summary>
    public ReadOnlySpan<byte> Body => Message.AsSpan(BitConverter.ToInt32(Message));

    public static async Task<TdsRequest> ReadAsync(Stream stream, CancellationToken cancellationToken)
    {
        List<byte> message = [];
        byte[] header = new byte[8];
        bool resetsSession = false;
        do
        {
            await stream.ReadExactlyAsync(header, cancellationToken);
            byte[] packet = new byte[BinaryPrimitives.ReadUInt16BigEndian(header.AsSpan(2)) - header.Length];
            await stream.ReadExactlyAsync(packet, cancellationToken);
            message.AddRange(packet);
            resetsSession |= (header[1] & 0x18) != 0;
        }
        while ((header[1] & 1) == 0);

        return new TdsRequest((TdsKind)header[0], resetsSession, [.. message]);
    }

    /// <summary>The SQL of a batch, or the first argument of <c>sp_executesql</c>.</summary>
    public string ReadSql()
    {
        if (Kind == TdsKind.Batch)
        {
            return Encoding.Unicode.GetString(Body);
        }

        using BinaryReader reader = new(new MemoryStream(Body.ToArray()));
        reader.ReadBytes(6); // The procedure's number and options
        reader.ReadBytes((2 * reader.ReadByte()) + 2); // The argument's name, status and type
        bool isChunked = reader.ReadUInt16() == ushort.MaxValue;
        reader.ReadBytes(5); // Its collation
        if (!isChunked)
        {
            return Encoding.Unicode.GetString(reader.ReadBytes(reader.ReadUInt16()));
        }

        reader.ReadInt64();
        List<byte> text = [];
        while (reader.ReadInt32() is > 0 and int length)
        {
            text.AddRange(reader.ReadBytes(length));
        }

        return Encoding.Unicode.GetString([.. text]);
    }
}
