using System.Globalization;
using System.Runtime.CompilerServices;

namespace Walrus.Node;

/// <summary>Applies a heap limit with the prefix 0x, which the JIT runtime accepts and Native AOT silently ignores.</summary>
internal static class HeapLimit
{
    /// <summary>Returns an error if the runtime rejects the limit, otherwise null.</summary>
    public static string? Apply(IReadOnlyDictionary<string, string> environment)
    {
        string[] settings = RuntimeFeature.IsDynamicCodeSupported ? [] : ["GCHeapHardLimit", "GCHeapHardLimitPercent"];
        foreach (string setting in settings)
        {
            if (environment.GetValueOrDefault($"DOTNET_{setting}") is not ['0', 'x' or 'X', .. string digits]
                || !ulong.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out ulong value))
            {
                continue;
            }

            try
            {
                AppContext.SetData(setting, value);
                GC.RefreshMemoryLimit();
            }
            catch (InvalidOperationException)
            {
                return $"DOTNET_{setting}: the runtime rejects the limit 0x{digits}. Raise it.";
            }
        }

        return null;
    }
}
