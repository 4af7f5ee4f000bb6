using System.Security.Cryptography;

namespace Wetware.Rpc;

/// <summary>An exception that no peer may read. It is logged once, under an id that peers get in its place. Safe for concurrent use.</summary>
internal sealed class PrivateError(Exception cause)
{
    private const int IdDigits = 12;

    private Exception? _cause = cause;
    private string? _id;

    public string Id =>
        LazyInitializer.EnsureInitialized(ref _id, static () => RandomNumberGenerator.GetHexString(IdDigits, lowercase: true));

    public bool IsLogged => Volatile.Read(ref _cause) is null;

    /// <summary>Returns the exception to the first caller, which logs it; afterwards null.</summary>
    public Exception? TakeCause() => Interlocked.Exchange(ref _cause, null);
}
