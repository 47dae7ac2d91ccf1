using Shouldly;
using Walrus.Client;
using Walrus.Protocol;

namespace Walrus.Testing.Assertions;

/// <summary>Checks an error's code and the data that its message names, independently of the wording around that data.</summary>
public static class MessageAssertions
{
    private const string ErrorPrefix = "ERR ";

    /// <summary>Fails unless the message has all terms, in this order and as whole words: "line 3" does not match "line 30".</summary>
    public static void ShouldMention(this string? message, params string[] terms)
    {
        string text = message.ShouldNotBeNull();
        int from = 0;
        foreach (string term in terms)
        {
            int at = text.IndexOf(term, from, StringComparison.Ordinal);
            while (at >= 0 && (SplitsWord(text, at) || SplitsWord(text, at + term.Length)))
            {
                at = text.IndexOf(term, at + 1, StringComparison.Ordinal);
            }

            if (at < 0)
            {
                throw new ShouldAssertException($"Expected \"{term}\" at or after character {from} of:\n{text}");
            }

            from = at + term.Length;
        }
    }

    /// <summary>Fails unless a native protocol response is an error that has this code and mentions the terms.</summary>
    public static void ShouldBeError(this string? response, ServerErrorCode code, params string[] terms)
    {
        string text = response.ShouldNotBeNull();
        text.ShouldStartWith(ErrorPrefix, Case.Sensitive);
        ServerErrors.Classify(text[ErrorPrefix.Length..]).ShouldBe(code, text);
        text.ShouldMention(terms);
    }

    /// <summary>Fails unless the exception has this code and mentions the terms.</summary>
    public static void ShouldBeError(this ServerErrorException error, ServerErrorCode code, params string[] terms)
    {
        error.Code.ShouldBe(code, error.Message);
        error.Message.ShouldMention(terms);
    }

    private static bool SplitsWord(string text, int at) =>
        at > 0 && at < text.Length && char.IsLetterOrDigit(text[at - 1]) && char.IsLetterOrDigit(text[at]);
}
