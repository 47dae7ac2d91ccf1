using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Walrus.Cli.Settings;
using Walrus.Protocol;

namespace Walrus.Cli.Infrastructure;

/// <summary>Factories for shared arguments and options. Each command needs its own instances.</summary>
internal static class Arguments
{
    /// <summary>Creates the topic argument, which is validated with the broker's naming rules.</summary>
    public static Argument<string> Topic()
    {
        var topic = new Argument<string>("TOPIC") { Description = "The topic's name: 1 to 249 bytes without white space" };
        topic.Validators.Add(result => CheckTopic(result.Tokens[0].Value, result.AddError));
        return topic;
    }

    /// <summary>Creates the consumer group argument, which is validated with the broker's naming rules.</summary>
    public static Argument<string> Group()
    {
        var group = new Argument<string>("GROUP") { Description = "The group's name: 1 to 249 bytes without white space" };
        group.Validators.Add(result => CheckGroup(result.Tokens[0].Value, result.AddError));
        return group;
    }

    /// <summary>Reports an invalid group name.</summary>
    public static void CheckGroup(string name, Action<string> addError)
    {
        if (!CursorName.TryParse(name, out _))
        {
            addError($"'{name}' is not a group name: 1 to {NameRules.CharsMax} bytes without white space and control characters");
        }
    }

    /// <summary>Creates an argument for <c>NAME=VALUE</c> settings, which are validated during parsing.</summary>
    public static Argument<string[]> Settings(ArgumentArity arity)
    {
        var settings = new Argument<string[]>("SETTING=VALUE") { Description = SettingsParser.Usage, Arity = arity };
        settings.Validators.Add(result =>
        {
            string[] words = [.. result.Tokens.Select(token => token.Value)];
            if (words.Length > 0 && !SettingsParser.TryParse(words, out _, out var error))
            {
                result.AddError(error);
            }
        });
        return settings;
    }

    /// <summary>Parses validated setting arguments. Returns null if there are none.</summary>
    public static SettingsPatch? PatchOf(string[]? words) =>
        words is { Length: > 0 } && SettingsParser.TryParse(words, out var patch, out _) ? patch : null;

    /// <summary>Whether the word has the form <c>-x</c> or <c>--name</c>.</summary>
    public static bool LooksLikeOption(string word) => word switch
    {
        ['-', var letter] => char.IsAsciiLetter(letter),
        ['-', '-', var first, ..] => char.IsAsciiLetter(first),
        _ => false,
    };

    /// <summary>Reports an invalid topic name.</summary>
    public static void CheckTopic(string name, Action<string> addError)
    {
        if (!TopicName.TryParse(name, out _))
        {
            addError($"'{name}' is not a topic name: 1 to {NameRules.CharsMax} bytes without white space and control characters");
        }
    }

    /// <summary>Creates an optional numeric option with range validation.</summary>
    public static Option<long?> Number(
        string name, string description, string helpName, long min, long max = long.MaxValue, params string[] aliases) => new(name, aliases)
    {
        Description = description,
        HelpName = helpName,
        CustomParser = result => ParseNumber(result, result.Tokens[0].Value, name, min, max),
    };

    /// <summary>Creates the <c>--partition</c> option. It takes comma-separated numbers and can be repeated.</summary>
    public static Option<int[]?> Partitions(string description) => new("--partition", "-p")
    {
        Description = description,
        HelpName = "P,...",
        Arity = ArgumentArity.OneOrMore,
        CustomParser = result =>
        [
            .. result.Tokens.SelectMany(static token => token.Value.Split(',', StringSplitOptions.TrimEntries))
                .Select(text => (int)(ParseNumber(result, text, "--partition", 0, PartitionNumber.PartitionsMax - 1) ?? 0)),
        ],
    };

    /// <summary>Returns the listed partitions, or null if the option is not given.</summary>
    public static int[]? PartitionsOf(ParseResult result, Option<int[]?> option) =>
        result.GetValue(option) is [_, ..] listed ? listed : null;

    /// <summary>Creates a numeric argument with range validation.</summary>
    public static Argument<long> Place(string name, string description, long min, long max) => new(name)
    {
        Description = description,
        // After a parse error, the fallback value min is never used.
        CustomParser = result => ParseNumber(result, result.Tokens[0].Value, name, min, max) ?? min,
    };

    private static long? ParseNumber(ArgumentResult result, string text, string name, long min, long max)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            && number >= min
            && number <= max)
        {
            return number;
        }

        var range = max == long.MaxValue ? $"of at least {min}" : $"from {min} to {max}";
        result.AddError($"{name}: '{text}' is not a number {range}");
        return null;
    }
}
