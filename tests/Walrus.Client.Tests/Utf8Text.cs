using System.Text;

namespace Walrus.Client.Tests;

internal static class Utf8Text
{
    public static string Text(this ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);
}
