using System.Diagnostics.CodeAnalysis;

namespace Walrus.Schemas;

/// <summary>
/// Aborts a recursive parser, compatibility check or decoder. The public methods of this assembly catch the exception and return its
/// message.
/// </summary>
internal sealed class SchemaException(string message) : Exception(message)
{
    public static void Require([DoesNotReturnIf(false)] bool condition, string message)
    {
        if (!condition)
        {
            throw new SchemaException(message);
        }
    }
}
