using System.Buffers.Binary;
using System.Text;

namespace Walrus.EntityFrameworkCore.Tests.SqlServer;

/// <summary>The tokens of one response, as [MS-TDS] 2.2.7 defines them.</summary>
internal sealed class TdsResponse
{
    private const byte Done = 0xFD;
    private const byte DoneProcedure = 0xFE;
    private const byte DoneInProcedure = 0xFF;
    private const ushort More = 0x01;
    private const ushort Failed = 0x02;
    private const ushort Counted = 0x10;
    private const ushort Attention = 0x20;

    private static readonly byte[] ServerVersion = [16, 0, 4, 0];
    private static readonly byte[] TransactionId = [8, 1, 0, 0, 0, 0, 0, 0, 0];

    private readonly List<byte> _bytes = [];

    /// <summary>Whether the request called <c>sp_executesql</c>.</summary>
    public bool IsProcedure { get; init; }

    /// <summary>The version, and "encryption is not supported".</summary>
    public void PreLogin() => _bytes.AddRange([0, 0, 11, 0, 6, 1, 0, 17, 0, 1, 0xFF, .. ServerVersion, 0, 0, 2]);

    public void LoggedIn()
    {
        Change([1, .. Name("shop"), 0]);
        Change([7, 5, 0x09, 0x04, 0xD0, 0, 0x34, 0]); // A collation
        Token(0xAD, [1, 0x74, 0, 0, 4, .. Name("stand-in"), .. ServerVersion]);
    }

    public void SessionReset() => Change([18, 0, 0]);

    public void Began() => Change([8, .. TransactionId, 0]);

    public void Ended(bool isCommit) => Change([isCommit ? (byte)9 : (byte)10, 0, .. TransactionId]);

    public void Error(int number, string text) => Token(
        0xAA, [.. BitConverter.GetBytes(number), 1, 13, .. Short(text.Length), .. Encoding.Unicode.GetBytes(text), 0, 0, 1, 0, 0, 0]);

    /// <summary>A result whose columns have the types of <paramref name="shape"/>: bool, int or long.</summary>
    public void Table(object[] shape, params IEnumerable<object[]> rows)
    {
        _bytes.AddRange([0x81, .. Short(shape.Length)]);
        foreach (object column in shape)
        {
            _bytes.AddRange([0, 0, 0, 0, 0, 0, Encode(column).Type, .. Name("")]);
        }

        foreach (object[] row in rows)
        {
            _bytes.AddRange([0xD1, .. row.SelectMany(static value => Encode(value).Bytes)]);
        }
    }

    /// <summary>Ends a statement. <paramref name="changed"/> is null if it counts no rows.</summary>
    public void StatementDone(int? changed, bool hasFailed = false)
    {
        int status = More | (changed is null ? 0 : Counted) | (hasFailed ? Failed : 0);
        AddDone(IsProcedure ? DoneInProcedure : Done, status, changed ?? 0);
    }

    public void RequestDone(bool isCancelled = false) => AddDone(IsProcedure ? DoneProcedure : Done, isCancelled ? Attention : 0, 0);

    public byte[] ToPacket()
    {
        byte[] packet = [4, 1, 0, 0, 0, 51, 1, 0, .. _bytes];
        BinaryPrimitives.WriteUInt16BigEndian(packet.AsSpan(2), checked((ushort)packet.Length));
        return packet;
    }

    private static (byte Type, byte[] Bytes) Encode(object value) => value switch
    {
        bool flag => (0x32, BitConverter.GetBytes(flag)),
        int number => (0x38, BitConverter.GetBytes(number)),
        _ => (0x7F, BitConverter.GetBytes((long)value)),
    };

    private static byte[] Name(string text) => [(byte)text.Length, .. Encoding.Unicode.GetBytes(text)];

    private static byte[] Short(int value) => BitConverter.GetBytes((ushort)value);

    private void AddDone(byte kind, int status, long count) =>
        _bytes.AddRange([kind, .. Short(status), 0, 0, .. BitConverter.GetBytes(count)]);

    private void Change(byte[] body) => Token(0xE3, body);

    private void Token(byte kind, byte[] body) => _bytes.AddRange([kind, .. Short(body.Length), .. body]);
}
