using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Walrus.Security;

namespace Walrus.Broker.Security;

/// <summary>
/// Verifies clear-text passwords (SASL PLAIN and HTTP). PBKDF2 takes milliseconds, so checks run one at a time to leave the other cores
/// to traffic. A password that was verified before skips the queue. A connection has at most one check queued.
/// </summary>
/// <param name="matches">The expensive comparison.</param>
internal sealed class PasswordVerifier(Func<ScramCredential, string, bool> matches)
{
    private readonly Lock _lock = new();
    private readonly FairQueue<(string Host, ScramCredential? Credential), TaskCompletionSource> _waiting = new();
    private readonly byte[] _digestKey = RandomNumberGenerator.GetBytes(SHA256.HashSizeInBytes);

    /// <summary>
    /// Caches a keyed hash of each verified password. A password change creates a new credential object, so no entry can be stale.
    /// </summary>
    private readonly ConditionalWeakTable<ScramCredential, byte[]> _verified = [];

    /// <summary>
    /// A dummy credential that is checked for unknown users, so that rejecting them takes as long as rejecting a wrong password.
    /// </summary>
    private readonly ScramCredential _decoy = ScramCredential.OfStretched(
        ScramMechanism.Sha256, [], RandomNumberGenerator.GetBytes(ScramCredential.SaltBytes), ScramCredential.PasswordIterationsDefault);

    private bool _isBusy;

    /// <summary>Whether the password matches <paramref name="credential"/>, which is null for an unknown user.</summary>
    public async ValueTask<bool> VerifyAsync(string host, ScramCredential? credential, string password)
    {
        byte[] digest = HMACSHA256.HashData(_digestKey, Encoding.UTF8.GetBytes(password));
        if (WasVerified(credential, digest))
        {
            return true;
        }

        await AcquireAsync(host, credential);
        try
        {
            bool isMatch = WasVerified(credential, digest) || await Task.Run(() => matches(credential ?? _decoy, password));
            if (!isMatch || credential is null)
            {
                return false;
            }

            _verified.AddOrUpdate(credential, digest);
            return true;
        }
        finally
        {
            Release();
        }
    }

    private bool WasVerified(ScramCredential? credential, byte[] digest) =>
        credential is not null && _verified.TryGetValue(credential, out byte[]? known)
        && CryptographicOperations.FixedTimeEquals(known, digest);

    private Task AcquireAsync(string host, ScramCredential? credential)
    {
        lock (_lock)
        {
            if (!_isBusy)
            {
                _isBusy = true;
                return Task.CompletedTask;
            }

            TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Enqueue((host, credential), turn);
            return turn.Task;
        }
    }

    private void Release()
    {
        lock (_lock)
        {
            _isBusy = _waiting.TryDequeue(out TaskCompletionSource? next);
            next?.SetResult();
        }
    }
}
