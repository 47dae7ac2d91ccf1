using System.Collections;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json.Serialization;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Walrus.Testing;

namespace Walrus.Client.Tests.Generated;

/// <summary>Compiles drawn types, with a JSON context for them, and sends a value of each.</summary>
public sealed class GeneratedTypeTests
{
    private const int TypesPerSeed = 120;

    private static readonly CSharpParseOptions Language = new(LanguageVersion.Preview);

    [Fact]
    public Task Value_OfADrawnType_ArrivesEqualOrIsRefused() => Seeds.RunAsync(Seeds.Count(1, all: 10), static async seed =>
    {
        TypeDraw draw = new(seed);
        DrawnType[] types = [.. Enumerable.Range(0, TypesPerSeed).Select(_ => draw.Next())];
        Assembly compiled = Compile(types);
        JsonSerializerContext context = (JsonSerializerContext)Activator.CreateInstance(compiled.GetType("DrawnJson")!)!;
        List<string> faults = [];
        int refused = 0;
        foreach (JsonValues values in new JsonValues[] { new(), new(context) })
        {
            foreach (DrawnType type in types)
            {
                object sent = compiled.GetType(type.Name)!.GetMethod("Make")!.Invoke(null, [seed])!;
                (object? read, string? refusal) = await TrySendAsync(values, sent);
                refused += refusal is null ? 0 : 1;
                if (refusal is null ? Describe(read) != Describe(sent) : type.IsUsual)
                {
                    faults.Add($"{type.Source}\nsent {Describe(sent)}\ngot {refusal ?? Describe(read)}");
                }
            }
        }

        faults.Take(3).ShouldBeEmpty($"{faults.Count} faults");
        refused.ShouldBeInRange(TypesPerSeed / 10, TypesPerSeed, "both outcomes occur");
    });

    private static async Task<(object? Read, string? Refusal)> TrySendAsync(JsonValues values, object sent)
    {
        RecordHeaders headers = [];
        string json;
        try
        {
            json = await values.WriteAsync(sent, headers);
        }
        catch (InvalidOperationException refusal)
        {
            return (null, refusal.Message);
        }

        MethodInfo read = typeof(JsonValues).GetMethod(nameof(JsonValues.ReadAsync))!.MakeGenericMethod(sent.GetType());
        Task reading = (Task)read.Invoke(values, [json, headers])!;
        await reading;
        return (reading.GetType().GetProperty(nameof(Task<>.Result))!.GetValue(reading), null);
    }

    /// <summary>Shows a value's type and all its fields, without the help of System.Text.Json.</summary>
    private static string Describe(object? value)
    {
        if (value is null or string or IFormattable)
        {
            return $"{value?.GetType().Name} {value}";
        }

        if (value is IEnumerable items)
        {
            IEnumerable<string> shown = items.Cast<object?>().Select(Describe);
            bool isUnordered = value.GetType().Name.Contains("HashSet", StringComparison.Ordinal);
            return $"[{string.Join(", ", isUnordered ? shown.Order(StringComparer.Ordinal) : shown)}]";
        }

        FieldInfo[] fields = value.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic);
        return $"{value.GetType().Name}({string.Join(", ", fields.Select(field => Describe(field.GetValue(value))))})";
    }

    private static Assembly Compile(DrawnType[] types)
    {
        string source = $"""
            using System;
            using System.Collections.Concurrent;
            using System.Collections.Generic;
            using System.Collections.Immutable;
            using System.Collections.ObjectModel;
            using System.Numerics;
            using System.Text.Json.Serialization;
            {string.Join('\n', types.Select(static type => type.Source))}
            {string.Concat(types.Select(static type => $"[JsonSerializable(typeof({type.Name}))]"))}
            public partial class DrawnJson : JsonSerializerContext;
            """;
        string runtime = Path.GetDirectoryName(typeof(object).Assembly.Location)!;
        string[] libraries = ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator);
        CSharpCompilation compilation = CSharpCompilation.Create(
            "Drawn",
            [CSharpSyntaxTree.ParseText(source, Language)],
            libraries.Where(path => Path.GetDirectoryName(path) == runtime).Select(static path => MetadataReference.CreateFromFile(path)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, allowUnsafe: true));
        CSharpGeneratorDriver.Create([LoadGenerator().AsSourceGenerator()], parseOptions: Language)
            .RunGeneratorsAndUpdateCompilation(compilation, out Compilation generated, out _);

        using MemoryStream image = new();
        EmitResult result = generated.Emit(image);
        result.Diagnostics.Where(static one => one.Severity == DiagnosticSeverity.Error).Take(5).ShouldBeEmpty();
        image.Position = 0;
        return new AssemblyLoadContext(name: null).LoadFromStream(image);
    }

    private static IIncrementalGenerator LoadGenerator()
    {
        string path = Path.Combine(AppContext.BaseDirectory, "generator", "System.Text.Json.SourceGeneration.dll");
        Type generator = Assembly.LoadFrom(path).GetType("System.Text.Json.SourceGeneration.JsonSourceGenerator", throwOnError: true)!;
        return (IIncrementalGenerator)Activator.CreateInstance(generator)!;
    }
}
