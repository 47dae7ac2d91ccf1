using System.Reflection;
using System.Runtime.Versioning;
using Walrus.Testing.Processes;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Walrus.Testing;

/// <summary>
/// Skips the tests that <see cref="SupportedOSPlatformAttribute"/> or <see cref="UnsupportedOSPlatformAttribute"/> on their method, class
/// or assembly excludes from this operating system. Runs the others with a <see cref="ProgressSink"/>.
/// </summary>
internal sealed class PlatformTestFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkDiscoverer CreateDiscoverer(IAssemblyInfo assemblyInfo) =>
        new Discoverer(assemblyInfo, SourceInformationProvider, DiagnosticMessageSink);

    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions)
        {
            Signals.EnableInChildren();
            IXunitTestCase[] all = [.. testCases];
            base.RunTestCases(all, new ProgressSink(executionMessageSink, DiagnosticMessageSink, all.Length), executionOptions);
        }
    }

    private sealed class Discoverer(IAssemblyInfo assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkDiscoverer(assembly, sources, diagnostics)
    {
        protected override bool FindTestsForMethod(
            ITestMethod testMethod, bool includeSourceInformation, IMessageBus messageBus, ITestFrameworkDiscoveryOptions discoveryOptions)
        {
            if (FindSkipReason(testMethod.Method.ToRuntimeMethod(), testMethod.TestClass.Class.ToRuntimeType()) is not { } reason)
            {
                return base.FindTestsForMethod(testMethod, includeSourceInformation, messageBus, discoveryOptions);
            }

            XunitSkippedDataRowTestCase skipped =
                new(DiagnosticMessageSink, TestMethodDisplay.ClassAndMethod, TestMethodDisplayOptions.None, testMethod, reason);
            return ReportDiscoveredTestCase(skipped, includeSourceInformation, messageBus);
        }

        private static string? FindSkipReason(MethodInfo method, Type type) => !method.IsDefined(typeof(FactAttribute)) ? null
            : new ICustomAttributeProvider[] { method, type, type.Assembly }
                .SelectMany(static scope => scope.GetCustomAttributes(typeof(OSPlatformAttribute), inherit: false))
                .Select(static attribute => attribute switch
                {
                    SupportedOSPlatformAttribute { PlatformName: var name } when !OperatingSystem.IsOSPlatform(name) =>
                        $"Needs the system calls or tools of {name}.",
                    UnsupportedOSPlatformAttribute { PlatformName: var name } unsupported when OperatingSystem.IsOSPlatform(name) =>
                        unsupported.Message ?? $"Needs system calls or tools that {name} lacks.",
                    _ => null,
                })
                .FirstOrDefault(static reason => reason is not null);
    }
}
