using System;
using System.Collections.Generic;
using System.Globalization;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>
/// Writes a product's third-party notices and SBOM from one list of components, and fails if a component has no licence. MSBuild compiles
/// this file against .NET Standard 2.0, which has no System.Text.Json.
/// </summary>
public sealed class WriteLicenses : Microsoft.Build.Utilities.Task
{
    [Required]
    public string Product { get; set; }

    [Required]
    public string Version { get; set; }

    /// <summary>The product's CycloneDX component type.</summary>
    [Required]
    public string Kind { get; set; }

    /// <summary>The folder with the text of each accepted licence, named by its SPDX identifier.</summary>
    [Required]
    public string Texts { get; set; }

    [Required]
    public string Folder { get; set; }

    /// <summary>The SBOM's timestamp in Unix seconds, or empty to omit it.</summary>
    public string Timestamp { get; set; }

    /// <summary>The files and runtime packs that the product takes from packages.</summary>
    public ITaskItem[] Assets { get; set; } = [];

    public string[] PackageFolders { get; set; } = [];

    public ITaskItem[] Reviewed { get; set; } = [];

    public ITaskItem[] Bundled { get; set; } = [];

    public override bool Execute()
    {
        List<Component> components =
        [
            .. Assets.GroupBy(asset => (Id: asset.GetMetadata("NuGetPackageId"), Version: asset.GetMetadata("NuGetPackageVersion")))
                .OrderBy(package => package.Key.Id, StringComparer.OrdinalIgnoreCase)
                .SelectMany(package => ReadPackage(package.Key.Id, package.Key.Version, package)),
            .. FindBundled(package: "", nativeFiles: []),
        ];
        if (Log.HasLoggedErrors)
        {
            return false;
        }

        Directory.CreateDirectory(Folder);
        File.WriteAllText(Path.Combine(Folder, $"{Product}.third-party.txt"), FormatNotices(components));
        File.WriteAllText(Path.Combine(Folder, $"{Product}.cdx.json"), FormatSbom(components));
        return true;
    }

    private IEnumerable<Component> ReadPackage(string id, string version, IEnumerable<ITaskItem> assets)
    {
        string key = $"{id}/{version}";
        string folder = PackageFolders.Select(root => Path.Combine(root, key.ToLowerInvariant())).FirstOrDefault(Directory.Exists);
        if (folder is null)
        {
            Log.LogError($"Cannot read the licence of {key}, because it is not in NuGet's package folder. Restore it from a feed.");
            return [];
        }

        XElement metadata = XDocument.Load(Directory.GetFiles(folder, "*.nuspec").Single()).Root.Elements().First();
        XElement Field(string name) => metadata.Element(metadata.Name.Namespace + name);
        string[] nativeFiles = [.. assets.Where(asset => asset.GetMetadata("AssetType") == "native").Select(asset => asset.ItemSpec)];
        string licenseType = Field("license")?.Attribute("type")?.Value;
        bool bundlesCode = nativeFiles.Length > 0 || Bundled.Any(item => item.GetMetadata("In") == id);
        string license = Reviewed.FirstOrDefault(package => package.ItemSpec == key)?.GetMetadata("License")
            ?? (licenseType == "expression" && !bundlesCode ? Field("license").Value : null);
        if (license is null)
        {
            Log.LogError($"{key} declares no SPDX licence, or bundles code. Review it, and list it in eng/licenses/components.props.");
            return [];
        }

        IEnumerable<string> notices = Directory.GetFiles(folder)
            .Where(path => Regex.IsMatch(Path.GetFileName(path), "^(licen[cs]e|copying|notice|third.?party)", RegexOptions.IgnoreCase))
            .Concat(licenseType == "file" ? [Path.Combine(folder, Field("license").Value.Replace('\\', '/'))] : [])
            .OrderBy(path => path, StringComparer.Ordinal);
        Component component = new()
        {
            Name = id,
            Version = version,
            Purl = $"pkg:nuget/{id}@{version}",
            License = license,
            Copyright = Field("copyright")?.Value,
            Author = Field("authors")?.Value,
            Texts = [ReadLicense(key, license), .. notices.Select(ReadText)],
        };
        return [component, .. FindBundled(id, nativeFiles)];
    }

    private IEnumerable<Component> FindBundled(string package, string[] nativeFiles) =>
        from item in Bundled
        where item.GetMetadata("In") == package
        from version in FindVersions(item, nativeFiles)
        select new Component
        {
            Name = item.ItemSpec,
            Version = version,
            Purl = version == "" || item.ItemSpec.Contains(" ") ? null : $"pkg:generic/{item.ItemSpec}@{version}",
            Description = package == "" ? null : $"Part of {package}",
            License = item.GetMetadata("License"),
            Copyright = item.GetMetadata("Copyright"),
            Texts = [ReadLicense(item.ItemSpec, item.GetMetadata("License"))],
        };

    /// <summary>An empty version is unknown. The builds for different platforms can contain different versions.</summary>
    private static IEnumerable<string> FindVersions(ITaskItem component, string[] files)
    {
        string pattern = component.GetMetadata("Pattern");
        string listed = component.GetMetadata("Version");
        if (pattern == "")
        {
            return [listed];
        }

        return files.Select(file => Regex.Match(File.ReadAllText(file, Encoding.GetEncoding("latin1")), pattern))
            .Where(match => match.Success)
            .Select(match => match.Groups[1].Success ? match.Groups[1].Value : listed)
            .Distinct();
    }

    private string ReadLicense(string component, string license)
    {
        string path = Path.Combine(Texts, $"{license}.txt");
        if (File.Exists(path))
        {
            return ReadText(path);
        }

        Log.LogError($"The licence '{license}' of {component} has no text. If Walrus may ship it, add {path}.");
        return "";
    }

    private static string ReadText(string path) => File.ReadAllText(path).Replace("\r\n", "\n").TrimEnd();

    private string FormatNotices(List<Component> components)
    {
        List<string> texts = [.. components.SelectMany(component => component.Texts).Distinct()];
        StringBuilder notices = new($"{Product} {Version} contains these components. The numbered texts follow the list.\n\n");
        foreach (Component component in components)
        {
            string numbers = string.Join(", ", component.Texts.Distinct().Select(text => texts.IndexOf(text) + 1));
            string[] lines =
            [
                $"{component.Name} {component.Version}".TrimEnd(), component.Description,
                component.Author is null ? null : $"By {component.Author}", component.Copyright, $"{component.License}; see text {numbers}",
            ];
            notices.Append(string.Join("\n    ", lines.Where(line => line is not null))).Append("\n\n");
        }

        return notices + string.Concat(texts.Select((text, index) => $"======== Text {index + 1} ========\n\n{text}\n\n"));
    }

    private string FormatSbom(List<Component> components) => $$"""
        {
          "bomFormat": "CycloneDX",
          "specVersion": "1.5",
          "version": 1,
          "metadata": { {{FormatMetadata()}} },
          "components": [
            {{string.Join(",\n    ", components.Select(component => ToJson(component, "library")))}}
          ]
        }

        """;

    private string FormatMetadata()
    {
        string product = $"\"component\": {ToJson(new Component { Name = Product, Version = Version, License = "MIT" }, Kind)}";
        if (string.IsNullOrEmpty(Timestamp))
        {
            return product;
        }

        DateTimeOffset time = DateTimeOffset.FromUnixTimeSeconds(long.Parse(Timestamp, CultureInfo.InvariantCulture));
        return $"\"timestamp\": \"{time.UtcDateTime:s}Z\", {product}";
    }

    private static string ToJson(Component component, string type)
    {
        (string Name, string Value)[] fields =
        [
            ("type", type), ("name", component.Name), ("version", component.Version), ("purl", component.Purl),
            ("description", component.Description), ("author", component.Author), ("copyright", component.Copyright),
        ];
        IEnumerable<string> members =
            fields.Where(field => !string.IsNullOrEmpty(field.Value)).Select(field => $"{Quote(field.Name)}: {Quote(field.Value)}");
        return $$"""{ {{string.Join(", ", members)}}, "licenses": [{ "expression": {{Quote(component.License)}} }] }""";
    }

    private static string Quote(string text) => $"\"{Regex.Replace(text, @"[""\\\x00-\x1f]", match => $"\\u{(int)match.Value[0]:x4}")}\"";

    private sealed class Component
    {
        public string Name { get; set; }
        public string Version { get; set; }
        public string Purl { get; set; }
        public string Description { get; set; }
        public string Author { get; set; }
        public string Copyright { get; set; }
        public string License { get; set; }
        public string[] Texts { get; set; }
    }
}
