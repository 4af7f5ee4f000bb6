using System.Diagnostics;
using System.Globalization;

namespace Wetware.Cli.ConsoleIO;

/// <summary>Progress on standard error. On a terminal, it is updated in place. Otherwise, it is printed every few seconds.</summary>
internal sealed class ProgressLine : IDisposable
{
    private static readonly TimeSpan s_quietInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_short = TimeSpan.FromSeconds(1);
    private readonly bool _isTerminal = !Console.IsErrorRedirected;
    private readonly long _started = Stopwatch.GetTimestamp();
    private TimeSpan _printed = -s_quietInterval;
    private int _lines;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

    /// <summary>
    /// Shows how many bytes are done, unless the work has only just started. A total of 0 means that the total is unknown.
    /// </summary>
    public void Show(string what, long done, long total)
    {
        if (Elapsed > s_short)
        {
            var whole = total > 0 ? $"of {total >> 20} MiB  {100.0 * done / total:0} %" : "MiB";
            Show(string.Create(CultureInfo.InvariantCulture, $"{Elapsed.TotalSeconds, 6:0.0} s  {what}  {done >> 20} {whole}"));
        }
    }

    public void Show(string line)
    {
        if (_isTerminal)
        {
            // Turn off the command's general "waiting for" notice, which would otherwise be printed into the progress line.
            WaitNotice.EndForCommand();

            // Turn off line wrapping for this text, so that the number of terminal rows to erase later is known.
            Console.Error.Write(Erase() + TerminalWriter.Own("\e[?7l") + line + TerminalWriter.Own("\e[?7h"));
            _lines = 1 + line.AsSpan().Count('\n');
        }
        else if (Elapsed - _printed >= s_quietInterval)
        {
            Console.Error.WriteLine(line);
            _printed = Elapsed;
        }
    }

    /// <summary>Removes the line from a terminal.</summary>
    public void Clear()
    {
        if (_isTerminal && _lines > 0)
        {
            Console.Error.Write(Erase());
            _lines = 0;
        }
    }

    public void Dispose() => Clear();

    private string Erase() => TerminalWriter.Own(_lines > 1 ? $"\r\e[{_lines - 1}A\e[J" : "\r\e[J");
}
