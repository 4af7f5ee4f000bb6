using System.Buffers;

namespace Wetware.Client;

/// <summary>Converts values to payloads and back. Safe for concurrent use.</summary>
public interface IPayloadSerializer<T>
{
    /// <summary>Writes a value.</summary>
    void Serialize(T value, IBufferWriter<byte> output);

    /// <summary>Reads a value.</summary>
    /// <param name="payload">Valid during the call.</param>
    /// <exception cref="FormatException">
    /// The payload is not a valid value. The consumer reports this, nacks the message, and goes on.
    /// </exception>
    T Deserialize(ReadOnlySpan<byte> payload);
}
