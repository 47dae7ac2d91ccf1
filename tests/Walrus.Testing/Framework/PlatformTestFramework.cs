using System.Reflection;
using System.Runtime.Versioning;
using Walrus.Testing.Framework;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestFramework(typeof(PlatformTestFramework))]

namespace Walrus.Testing.Framework;

/// <summary>
/// Skips the tests that <see cref="SupportedOSPlatformAttribute"/> or <see cref="UnsupportedOSPlatformAttribute"/> on their method, class
/// or assembly excludes from this operating system.
/// </summary>
internal sealed class PlatformTestFramework : XunitTestFramework
{
    protected override ITestFrameworkDiscoverer CreateDiscoverer(Assembly assembly) =>
        new Discoverer(new XunitTestAssembly(assembly, configFilePath: null, assemblyName: null));

    private sealed class Discoverer(IXunitTestAssembly assembly) : XunitTestFrameworkDiscoverer(assembly)
    {
        protected override ValueTask<bool> FindTestsForMethod(
            IXunitTestMethod testMethod,
            ITestFrameworkDiscoveryOptions discoveryOptions,
            Func<ITestCase, ValueTask<bool>> discoveryCallback)
        {
            Type type = testMethod.TestClass.Class;
            if (testMethod.FactAttributes.Count == 0 || FindSkipReason(testMethod.Method, type, type.Assembly) is not { } reason)
            {
                return base.FindTestsForMethod(testMethod, discoveryOptions, discoveryCallback);
            }

            string name = $"{testMethod.TestClass.TestClassName}.{testMethod.MethodName}";
            Dictionary<string, HashSet<string>> traits = TestIntrospectionHelper.GetTraits(testMethod, dataRow: null);
            XunitTestCase skipped =
                new(testMethod, name, testMethod.UniqueID, @explicit: false, skipExceptions: null, skipReason: reason, traits: traits);
            return discoveryCallback(skipped);
        }

        private static string? FindSkipReason(params ICustomAttributeProvider[] scopes) => scopes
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
