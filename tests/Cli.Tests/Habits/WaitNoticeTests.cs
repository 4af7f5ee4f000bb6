using System.IO.Pipelines;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.Habits;

public sealed class WaitNoticeTests
{
    [Fact]
    public async Task A_wait_is_named_although_another_one_was_named_before()
    {
        var (pipe, lines) = (new Pipe(), new Lines("the terminal"));
        using var screen = new StreamReader(pipe.Reader.AsStream());
        await using var terminal = new StreamWriter(pipe.Writer.AsStream()) { AutoFlush = true };
        _ = lines.ReadAsync(screen);
        WaitNotice.Enable(TextWriter.Synchronized(terminal));
        try
        {
            foreach (var what in "one two".Split(' '))
            {
                using var wait = WaitNotice.Begin(what, TimeSpan.FromSeconds(9));
                await lines.FirstAsync(line => line == $"waiting for {what}, up to 9 s", what);
            }
        }
        finally
        {
            WaitNotice.Enable(null);
        }
    }
}
