namespace Wetware.Core.Files;

/// <summary>
/// Retries changes of files on Windows, which often refuses to replace, rename or delete an open file. Virus scanners and indexers open new
/// files briefly.
/// </summary>
internal static class BusyFile
{
    /// <summary>The number of attempts, which take two seconds in all. After the last one, the exception is thrown.</summary>
    private const int AttemptsMax = 100;

    private const int PauseMilliseconds = 20;
    private const int AccessDenied = unchecked((int)0x80070005);
    private const int SharingViolation = unchecked((int)0x80070020);

    /// <summary>Runs a change. On Windows, repeats it while the file is in use.</summary>
    public static void Change(Action change) =>
        Change(change, OperatingSystem.IsWindows() ? AttemptsMax : 1, static () => Thread.Sleep(PauseMilliseconds));

    public static void Change(Action change, int attempts, Action pause)
    {
        while (true)
        {
            try
            {
                change();
                return;
            }
            catch (Exception failure) when (failure.HResult is AccessDenied or SharingViolation && --attempts > 0)
            {
                pause();
            }
        }
    }
}
