using System.Diagnostics;

namespace Wetware.Cli.Tests.Programs;

/// <summary>A command of ww that runs until it is interrupted, and its output.</summary>
internal sealed class WwWatch : IDisposable
{
    private readonly Process _process;
    private readonly Task _reading;

    public WwWatch(params string[] arguments)
        : this(Ww.StartInfo(arguments)) { }

    public WwWatch(ProcessStartInfo start)
    {
        var command = "ww " + string.Join(' ', start.ArgumentList.Skip(1));
        _process = Ww.Start(start);
        Output = new Lines($"the output of {command}");
        Error = new Lines($"the complaints of {command}");
        _reading = Task.WhenAll(Output.ReadAsync(_process.StandardOutput), Error.ReadAsync(_process.StandardError));
    }

    public Lines Output { get; }

    public Lines Error { get; }

    /// <summary>Waits for a line with the given start that contains the given text.</summary>
    public Task<string> SaysAsync(string start, string more) =>
        Output.FirstAsync(
            line => line.StartsWith(start, StringComparison.Ordinal) && line.Contains(more, StringComparison.Ordinal),
            $"'{start}' and '{more}'"
        );

    /// <summary>Writes to its standard input, which must be redirected.</summary>
    public Task TypeAsync(string text) => _process.StandardInput.WriteAsync(text);

    /// <summary>Ctrl-C.</summary>
    /// <returns>Its exit code.</returns>
    public async Task<int> InterruptAsync(string signal = "INT")
    {
        Signals.Send(signal, _process.Id);
        return await EndAsync();
    }

    /// <summary>Waits until the command ends by itself.</summary>
    /// <returns>Its exit code.</returns>
    public Task<int> EndAsync()
    {
        return Patience.For(Ended(), "the end of a watch", () => $"{Output}\n{Error}");

        async Task<int> Ended()
        {
            await _process.WaitForExitAsync(TestContext.Current.CancellationToken);
            await _reading;
            return _process.ExitCode;
        }
    }

    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill();
        }

        _process.Dispose();
    }
}
