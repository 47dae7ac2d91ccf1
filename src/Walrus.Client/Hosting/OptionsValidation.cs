using Microsoft.Extensions.Options;

namespace Walrus.Client.Hosting;

/// <summary>Reports invalid options when the host starts.</summary>
internal sealed class OptionsValidation : IValidateOptions<WalrusOptions>, IValidateOptions<QueueOptions>
{
    public ValidateOptionsResult Validate(string? name, WalrusOptions options) => Check("Walrus", () => options.Snapshot());

    public ValidateOptionsResult Validate(string? name, QueueOptions options) => Check($"Queue {name}", () => options.Snapshot());

    private static ValidateOptionsResult Check(string subject, Action validate)
    {
        try
        {
            validate();
            return ValidateOptionsResult.Success;
        }
        catch (ArgumentException invalid)
        {
            return ValidateOptionsResult.Fail($"{subject}: {invalid.Message}");
        }
    }
}
