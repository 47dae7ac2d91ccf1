using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.DataProtection;
using Walrus.Peers;

namespace Walrus.Broker.Frontends.Http.SignIn;

/// <summary>
/// Encrypts data for any node of the cluster, with AES-GCM and a key derived from the cluster secret. <paramref name="secrets"/> returns
/// the valid secrets, newest first. The result is the nonce, the tag and the ciphertext.
/// </summary>
internal sealed class ClusterProtector(Func<IReadOnlyList<ClusterSecret>> secrets, string label = "walrus console") : IDataProtector
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int HeaderBytes = NonceBytes + TagBytes;

    /// <summary>False until an upgraded cluster has created its secret.</summary>
    public bool HasSecret => secrets().Count > 0;

    public IDataProtector CreateProtector(string purpose) => new ClusterProtector(secrets, $"{label}\0{purpose}");

    public byte[] Protect(byte[] plaintext)
    {
        byte[] data = new byte[HeaderBytes + plaintext.Length];
        RandomNumberGenerator.Fill(data.AsSpan(0, NonceBytes));
        using AesGcm cipher = CipherOf(secrets()[0], data);
        cipher.Encrypt(data.AsSpan(0, NonceBytes), plaintext, data.AsSpan(HeaderBytes), data.AsSpan(NonceBytes, TagBytes));
        return data;
    }

    public byte[] Unprotect(byte[] protectedData)
    {
        ReadOnlySpan<byte> data = protectedData;
        foreach (ClusterSecret secret in data.Length < HeaderBytes ? [] : secrets())
        {
            try
            {
                byte[] plaintext = new byte[data.Length - HeaderBytes];
                using AesGcm cipher = CipherOf(secret, data);
                cipher.Decrypt(data[..NonceBytes], data[HeaderBytes..], data[NonceBytes..HeaderBytes], plaintext);
                return plaintext;
            }
            catch (AuthenticationTagMismatchException)
            {
                // The previous secret may match during a rotation.
            }
        }

        throw new CryptographicException("The data was not encrypted with a valid cluster secret.");
    }

    private AesGcm CipherOf(ClusterSecret secret, ReadOnlySpan<byte> data)
    {
        Span<byte> key = stackalloc byte[ClusterSecret.Length];
        HKDF.DeriveKey(HashAlgorithmName.SHA256, secret.Key, key, salt: data[..NonceBytes], Encoding.UTF8.GetBytes(label));
        return new AesGcm(key, TagBytes);
    }
}
