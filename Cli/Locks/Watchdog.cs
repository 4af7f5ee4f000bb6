using System.Diagnostics;
using System.Globalization;
using System.IO.Pipes;
using System.Text;

namespace Wetware.Cli.Locks;

/// <summary>
/// A process that kills the command of <c>ww lock</c> when ww has died, or has not extended the command's deadline in time. It is a shell
/// script, so that it starts at once, and is not hit if ww is killed by name. It has its own process group, so that no signal for ww's
/// group reaches it.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private readonly AnonymousPipeServerStream _pipe = new(PipeDirection.Out);
    private readonly Guid _run = Guid.NewGuid();
    private bool _isGone;

    /// <exception cref="System.ComponentModel.Win32Exception">The shell cannot be started.</exception>
    public Watchdog()
    {
        if (!File.Exists(PosixSpawn.Shell))
        {
            Warn($"there is no {PosixSpawn.Shell}");
            return;
        }

        using var script = new StreamReader(typeof(Watchdog).Assembly.GetManifestResourceStream("watchdog.sh")!);
        string[] environment =
        [
            $"PATH=/usr/bin:/bin:{Environment.GetEnvironmentVariable("PATH")}",
            $"RUN={_run}",
            $"WATCHDOG={script.ReadToEnd().ReplaceLineEndings("\n")}",
        ];
        Group = PosixSpawn.Start([PosixSpawn.Shell, "-c", "eval \"$WATCHDOG\""], environment, _pipe.ClientSafePipeHandle, stream: 0);
        _pipe.ClientSafePipeHandle.Dispose();
    }

    /// <summary>Its process group; 0 if it has not started.</summary>
    public int Group { get; }

    /// <summary>Marks a command, so that the watchdog finds it even before <see cref="Watch"/> has named it.</summary>
    public void Mark(ProcessStartInfo command) => command.Environment["WETWARE_LOCK_RUN"] = _run.ToString();

    public void Watch(IEnumerable<int> groups, TimeSpan left) =>
        Send(string.Create(CultureInfo.InvariantCulture, $"{Math.Max(0, left.TotalSeconds):0.000} {string.Join(' ', groups)}"));

    /// <summary>Tells the watchdog to exit without killing anything, because the ids of empty process groups can be reused.</summary>
    public void Dismiss()
    {
        Send("done");
        _isGone = true;
    }

    public void Dispose() => _pipe.Dispose();

    private void Send(string line)
    {
        try
        {
            if (!_isGone)
            {
                _pipe.Write(Encoding.ASCII.GetBytes(line + "\n"));
            }
        }
        catch (IOException)
        {
            Warn("the watchdog has ended");
        }
    }

    private void Warn(string why)
    {
        _isGone = true;
        Console.Error.WriteLine($"ww: {why}, so the command would outlive a killed or suspended ww");
    }
}
