namespace Wetware.Core;

/// <summary>
/// A read of <see cref="IStoredBytes"/> has failed for a reason that says nothing about the bytes, such as too many open files. They must
/// not be treated as damaged.
/// </summary>
internal sealed class UncheckedReadException(IOException cause) : IOException(cause.Message, cause)
{
    /// <summary>Whether a failure is such an exception, or wraps one.</summary>
    public static bool HasCaused(Exception? failure) =>
        failure is UncheckedReadException || (failure is not null && HasCaused(failure.InnerException));
}
