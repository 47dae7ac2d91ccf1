using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using Walrus.Testing.Programs;

namespace Walrus.ArchitectureTests.Tooling;

[SupportedOSPlatform("linux")]
[Trait("Run", "long")]
public sealed class BuildTargetTests : IDisposable
{
    private const string Build = "dotnet msbuild -nologo -verbosity:quiet -nodeReuse:false -p:UseSharedCompilation=false";

    private readonly ScratchRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task SolutionBuild_AfterABuildWithoutAnalyzers_ReportsTheirFindings()
    {
        _repository.Write("Walrus.slnx", """<Solution><Project Path="A.csproj" /></Solution>""");
        _repository.Write("Directory.Build.targets", $"""<Project><Import Project="{Repository.Root}/eng/compiler.targets" /></Project>""");
        _repository.Write("A.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net11.0</TargetFramework>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
              </PropertyGroup>
            </Project>
            """);
        _repository.Write("A.cs", "class A;");
        (await _repository.RunAsync($"{Build} -restore Walrus.slnx")).ExitCode.ShouldBe(0);
        _repository.Write("A.cs", "class A { bool Same() => ReferenceEquals(1, 1); }");

        (await _repository.RunAsync($"{Build} A.csproj")).ExitCode.ShouldBe(0);

        (await _repository.RunAsync($"{Build} Walrus.slnx")).Output.ShouldContain("error CA2013");
        (await _repository.RunAsync($"CI=true {Build} A.csproj")).Output.ShouldContain("error CA2013");
    }

    [Theory]
    [InlineData("", "runtime")]
    [InlineData("<license type='expression'>AGPL-3.0-only</license>", "runtime")]
    [InlineData("<license type='expression'>MIT</license>", "native")]
    public async Task Licenses_OfAnUnreviewedPackage_FailTheBuild(string metadata, string assetType)
    {
        Finished build = await WriteLicensesAsync(metadata, assetType);

        build.ExitCode.ShouldBe(1);
        build.Output.ShouldMention("Herring/1.0.0", "eng/licenses");
    }

    [Fact]
    public async Task Licenses_OfAPackage_HaveItsCopyrightAndNotices()
    {
        const string copyright = "© \"Herring\" \\ authors";

        Finished build = await WriteLicensesAsync($"<license type='expression'>MIT</license><copyright>{copyright}</copyright>", "runtime");

        build.ExitCode.ShouldBe(0, build.Output);
        _repository.Read("out/walrus.third-party.txt").ShouldMention(copyright, "Permission is hereby granted", "Contains salt.");
        JsonNode component = JsonNode.Parse(_repository.Read("out/walrus.cdx.json"))!["components"]![0]!;
        ($"{component["purl"]}", $"{component["copyright"]}").ShouldBe(("pkg:nuget/Herring@1.0.0", copyright));
    }

    private Task<Finished> WriteLicensesAsync(string metadata, string assetType)
    {
        _repository.Write("herring/1.0.0/herring.nuspec", $"<package><metadata>{metadata}</metadata></package>");
        _repository.Write("herring/1.0.0/NOTICE", "Contains salt.");
        _repository.Write("test.proj", $"""
            <Project>
              <Import Project="{Repository.Root}/eng/licenses/licenses.targets" />
              <Target Name="Test">
                <ItemGroup>
                  <Asset Include="herring.dll" NuGetPackageId="Herring" NuGetPackageVersion="1.0.0" AssetType="{assetType}" />
                </ItemGroup>
                <WriteLicenses Product="walrus" Version="1" Kind="application" Assets="@(Asset)" PackageFolders="."
                               Texts="$(LicenseTexts)" Folder="out" />
              </Target>
            </Project>
            """);
        return _repository.RunAsync($"{Build} -target:Test");
    }
}
