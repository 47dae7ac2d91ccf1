using System.Globalization;
using System.Text;

namespace Walrus.Schemas;

/// <summary>
/// Reproduces what release 0.1.1536 lost when it stored a schema, so that the client's original text still finds that version. The result
/// is only compared, and never stored or served.
/// </summary>
internal static class ProtobufLegacyText
{
    public static LegacyIdentity Of(string text, List<(string Name, string Text)> dependencies, bool normalizes)
    {
        SchemaBudget budget = new();
        bool isText = !ProtobufCompilation.IsDescriptor(text);
        ProtoFile file = ProtobufCompilation.Parse(isText ? ProtobufLegacyLiterals.Alter(text) ?? text : text, budget);
        IEnumerable<ProtoOptions> written = file.AllDeclarations().Select(static one => one.Declaration.Options).OfType<ProtoOptions>();
        foreach (ProtoOptions options in written.Distinct())
        {
            options.Syntax = DropEmptyLists(options.Syntax);
        }

        ProtobufCompilation compiled = ProtobufCompilation.Of(file, new ProtobufLinker(dependencies, budget), budget);
        bool isInvalid = false;
        _ = compiled.File.Imports.RemoveAll(static import => import.Kind == ProtoImportKind.Option);
        foreach ((ProtoDeclaration declaration, _) in compiled.File.AllDeclarations())
        {
            AlterAttributes(declaration, isText);
            if (declaration.Options is { } options)
            {
                options.Values = AlterOptions([.. options.Values.Select(ReplaceInvalidUtf8)], isText);
                isInvalid |= AssignsTwice(options.Values);
            }
        }

        return new LegacyIdentity(compiled.PrintIdentity(normalizes), IsAmbiguous: !isInvalid);
    }

    /// <summary>A message that held only empty lists was dropped.</summary>
    private static List<OptionSyntax> DropEmptyLists(IEnumerable<OptionSyntax> options) =>
    [
        .. options.Select(static option => option with { Members = DropEmptyLists(option.Members) })
            .Where(static option => option.Scalar is not null || option.IsEmptyBlock || option.Members.Count > 0),
    ];

    private static OptionValue ReplaceInvalidUtf8(OptionValue value) => value.Field.Type == ProtoType.String
        ? value with { Scalar = value.Scalar with { Bytes = Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(value.Scalar.Bytes.Span)) } }
        : value with { Members = [.. value.Members.Select(ReplaceInvalidUtf8)] };

    private static void AlterAttributes(ProtoDeclaration declaration, bool isText)
    {
        switch (declaration)
        {
            case ProtoRange range:
                range.Options = null;
                break;
            case ProtoMessage message:
                message.Visibility = ProtoVisibility.Unset;
                break;
            case ProtoEnum type:
                type.Visibility = ProtoVisibility.Unset;
                break;
            case ProtoField field:
                AlterJsonName(field);
                AlterDefault(field, isText);
                break;
        }
    }

    /// <summary>A JSON name in camel case was dropped even if it was not the default.</summary>
    private static void AlterJsonName(ProtoField field)
    {
        string[] words = field.Name.Split('_');
        if (field.JsonName == words[0] + string.Concat(words.Skip(1).Select(ProtoField.Capitalize)))
        {
            field.JsonName = null;
        }
    }

    /// <summary>Invalid UTF-8 became U+FFFD. In text, a number that needs an exponent kept one significant digit.</summary>
    private static void AlterDefault(ProtoField field, bool isText)
    {
        if (field is { Type: ProtoType.String, Default: { } text })
        {
            field.Default = text with { Bytes = null };
        }
        else if (isText && field is { Type: ProtoType.Float or ProtoType.Double, Default: { } number }
            && ProtobufScalars.PrintDefault(number, field) is var literal && literal.Contains('e'))
        {
            string rounded = double.Parse(literal, CultureInfo.InvariantCulture).ToString("0e+00", CultureInfo.InvariantCulture);
            field.Default = new ProtoToken(ProtoTokenKind.Word, rounded);
        }
    }

    /// <summary>Only custom options changed. In text, the messages of a repeated field were joined unless they were in a list.</summary>
    private static List<OptionValue> AlterOptions(List<OptionValue> options, bool isText)
    {
        IEnumerable<OptionValue> custom = options.Where(static option => option.Field.Extendee is not null);
        return
        [
            .. options.Where(static option => option.Field.Extendee is null),
            .. Prune(OptionValue.Merge(custom, value => isText && value.Form != OptionForm.ListElement), isText),
        ];
    }

    /// <summary>Nested extensions were dropped. In text, so were empty strings and values equal to a declared default.</summary>
    private static IEnumerable<OptionValue> Prune(IEnumerable<OptionValue> values, bool isText) => values
        .Where(value => !(isText && IsDefault(value)))
        .Select(value => value with { Members = [.. Prune(value.Members.Where(static one => one.Field.Extendee is null), isText)] });

    private static bool IsDefault(OptionValue value) =>
        value.Field is { Message: null, Label: ProtoLabel.None or ProtoLabel.Optional } field
        && (field.Type is ProtoType.String or ProtoType.Bytes
            ? Encoding.UTF8.GetString(value.Scalar.Bytes.Span) == (field.Default?.Text ?? "")
            : ProtobufScalars.Print(value.Scalar, field) == field.Default?.Text);

    private static bool AssignsTwice(IReadOnlyList<OptionValue> values) =>
        values.CountBy(static value => value.Field).Any(static count => !count.Key.IsRepeated && count.Value > 1)
        || values.Any(static value => AssignsTwice(value.Members));
}
