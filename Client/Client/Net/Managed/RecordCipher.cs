using System.Security.Cryptography;
using Org.BouncyCastle.Tls;
using Org.BouncyCastle.Tls.Crypto.Impl;

namespace Wetware.Client.Net.Managed;

/// <summary>
/// One direction of AES-GCM, from the operating system's cryptography library. Every supported system has AES-GCM, and uses the processor's
/// AES instructions for it, also on Arm.
/// </summary>
internal sealed class RecordCipher(bool isEncrypting, int tagBytes) : TlsAeadCipherImpl, IDisposable
{
    private AesGcm? _cipher;
    private byte[] _nonce = [];
    private byte[]? _header;

    public void SetKey(byte[] key, int keyOff, int keyLen) => SetKey(key.AsSpan(keyOff, keyLen));

    public void SetKey(ReadOnlySpan<byte> key)
    {
        _cipher?.Dispose();
        _cipher = new AesGcm(key, tagBytes);
    }

    public void Init(byte[] nonce, int macSize, byte[]? additionalData) => (_nonce, _header) = (nonce, additionalData);

    public int GetOutputSize(int inputLength) => isEncrypting ? inputLength + tagBytes : Math.Max(inputLength - tagBytes, 0);

    public int DoFinal(byte[] input, int inputOffset, int inputLength, byte[] output, int outputOffset) =>
        DoFinal(_header, input, inputOffset, inputLength, output, outputOffset);

    public int DoFinal(byte[]? additionalData, byte[] input, int inputOffset, int inputLength, byte[] output, int outputOffset)
    {
        var from = input.AsSpan(inputOffset, inputLength);
        var to = output.AsSpan(outputOffset, GetOutputSize(inputLength));
        if (isEncrypting)
        {
            _cipher!.Encrypt(_nonce, from, to[..^tagBytes], to[^tagBytes..], additionalData);
            return to.Length;
        }

        try
        {
            _cipher!.Decrypt(_nonce, from[..^tagBytes], from[^tagBytes..], to, additionalData);
            return to.Length;
        }
        catch (AuthenticationTagMismatchException failure)
        {
            throw new TlsFatalAlert(AlertDescription.bad_record_mac, failure);
        }
    }

    public void Reset()
    {
        // Nothing is kept between records.
    }

    public void Dispose() => _cipher?.Dispose();
}
