using System.Diagnostics.CodeAnalysis;

namespace Walrus.Schemas;

/// <summary>Unwinds a recursive parser, check or decoder. The public methods of this project return its message as a result.</summary>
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
