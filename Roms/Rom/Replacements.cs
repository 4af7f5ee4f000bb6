using Wetware.Rom.Host;

namespace Wetware.Rom;

/// <summary>
/// Methods of the base library that a browser cannot support, but WASI can. The linker redirects the program's calls of them to here.
/// </summary>
internal static class Replacements
{
    /// <summary>Replaces <see cref="Console.OpenStandardInput()"/>, which throws in a browser.</summary>
    public static Stream OpenStandardInput() => new StandardInput();

    public static Stream OpenStandardInput(int bufferSize)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(bufferSize);
        return new StandardInput();
    }

    /// <summary>Replaces <see cref="Thread.Sleep(int)"/>, which keeps the processor busy in a browser.</summary>
    public static void Sleep(int millisecondsTimeout)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(millisecondsTimeout, Timeout.Infinite);
        EventLoop.Sleep(millisecondsTimeout == Timeout.Infinite ? long.MaxValue : millisecondsTimeout * 1_000_000L);
    }

    public static void Sleep(TimeSpan timeout)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(timeout.TotalMilliseconds, int.MaxValue, nameof(timeout));
        ArgumentOutOfRangeException.ThrowIfLessThan(timeout.TotalMilliseconds, Timeout.Infinite, nameof(timeout));
        Sleep((int)timeout.TotalMilliseconds);
    }
}
