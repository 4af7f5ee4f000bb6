namespace Wetware.Client;

/// <summary>
/// A serializer of commands that knows the versions of its machine. A command carries its version, and is refused until the machine has
/// switched to that version. <see cref="IPayloadSerializer{T}.Serialize"/> writes a command in that version. Safe for concurrent use.
/// </summary>
public interface IVersionedSerializer<T> : IPayloadSerializer<T>
{
    /// <summary>Returns the first version of the machine that understands a command, from 1.</summary>
    int VersionOf(T value);

    /// <summary>Reads a command.</summary>
    /// <param name="payload">Valid during the call.</param>
    /// <param name="version">The version in which it was written; 1 if its sender has named none.</param>
    /// <exception cref="FormatException">The payload is not a command of that version.</exception>
    T Deserialize(ReadOnlySpan<byte> payload, int version);
}
