using Wetware.Cli.Tests.Programs;

namespace Wetware.Cli.Tests.BadInput;

/// <summary><c>ww lock</c> with real processes.</summary>
[Long]
public sealed class LockCommandTests(LiveNode live) : IClassFixture<LiveNode>
{
    /// <summary>Prints its token, and runs until it is asked to end.</summary>
    private const string Script = "trap 'kill $!; exit 9' INT TERM; sleep 600 & echo token $WETWARE_FENCING_TOKEN; wait";

    private string[] Join => ["--join", live.Nodes[0].Address];

    [Fact]
    public async Task A_command_runs_alone_and_gives_its_exit_code()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        using var holder = new WwWatch(["lock", "job", "--ttl", "1h", .. Join, "--", "sh", "-c", Script]);
        Assert.Matches("^token [1-9][0-9]*$", await holder.SaysAsync("token", ""));
        (await Ww.RunAsync(["lock", "job", "--wait", "0", "--ttl", "1h", .. Join, "--", "true"])).Refused(1, "lock 'job' is held by ");
        using var patient = new WwWatch(["lock", "job", "--timeout", "5", .. Join, "--", "true"]);
        await Patience.Until(
            () => Task.FromResult($"{patient.Error}"),
            static text => text.Contains("--wait", StringComparison.Ordinal),
            "the advice"
        );

        Assert.Equal(9, await holder.InterruptAsync());
        Assert.Equal(0, await patient.EndAsync());
        (await Ww.RunAsync(["lock", "job", .. Join, "--", "no-such-program", "--help"])).Refused(127, "cannot run 'no-such-program'");
    }

    [Theory]
    [InlineData("INT")]
    [InlineData("TERM")]
    [InlineData("HUP")]
    public async Task A_command_gets_the_signal_that_ww_gets(string signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");

        // The child speaks, because a signal that reaches it just after the fork goes to the shell's handler, and is lost.
        var script = $"trap 'exit 9' {signal}; (echo ww $PPID; exec sleep 600) & wait";
        using var holder = new WwWatch(["lock", signal, .. Join, "--", "sh", "-c", script]);

        Signals.Send(signal, int.Parse((await holder.SaysAsync("ww", ""))[3..], System.Globalization.CultureInfo.InvariantCulture));

        Assert.Equal(9, await holder.EndAsync());
    }

    [Theory]
    [InlineData("HUP")]
    [InlineData("USR1")]
    [InlineData("USR2")]
    public async Task A_command_gets_a_signal_that_arrives_as_it_starts(string signal)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        var script = $"trap 'exit 9' {signal}; kill -s {signal} $PPID; while kill -0 $PPID; do :; done";
        using var holder = new WwWatch(["lock", $"early-{signal}", .. Join, "--", "sh", "-c", script]);

        Assert.Equal(9, await holder.EndAsync());
    }

    [Fact]
    public async Task A_command_ends_if_ww_is_killed_as_it_starts()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux lists environments");
        using var holder = new WwWatch(["lock", "early-kill", .. Join, "--", "sh", "-c", "kill -s KILL $PPID; sleep 600"]);

        // This also waits for the end of the output, which the command holds open.
        Assert.Equal(137, await holder.EndAsync());
    }

    [Fact]
    public async Task A_command_ends_if_ww_is_stopped_as_it_starts()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux lists environments");
        using var folder = new Folder();
        const string Early = "kill -s STOP $PPID; exec 9> \"$0\"; flock 9; echo locked; sleep 600";
        using var holder = new WwWatch(["lock", "early-stop", "--ttl", "6s", .. Join, "--", "sh", "-c", Early, folder.File("busy")]);
        await holder.SaysAsync("locked", "");

        (await Ww.RunAsync(["lock", "early-stop", .. Join, "--", "flock", "-n", folder.File("busy"), "true"])).Succeeded();
    }

    [Fact]
    public async Task The_processes_that_keep_the_lock_after_the_command_are_named_without_their_arguments()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux lists arguments");
        using var holder = new WwWatch(["lock", "named", .. Join, "--", "sh", "-c", "tail -n 4711 -f /dev/null & echo left $!; exit 3"]);
        var left = (await holder.SaysAsync("left", ""))[5..];
        var notice = await holder.Error.FirstAsync(static line => line.Contains("--leftovers", StringComparison.Ordinal), "the notice");
        Assert.Contains($"lock 'named' stays held for its processes: {left} (tail null);", notice, StringComparison.Ordinal);
        (await Ww.RunAsync(["lock", "named", "--wait", "0", .. Join, "--", "true"])).Refused(1, "is held by");

        Signals.Send("TERM", int.Parse(left, System.Globalization.CultureInfo.InvariantCulture));

        Assert.Equal(3, await holder.EndAsync());
    }

    [Theory]
    [InlineData("stop", "--json=false")]
    [InlineData("leave", "--json=false")]
    [InlineData("leave", "--json")]
    public async Task The_processes_that_outlast_the_command_are_stopped_or_left(string leftovers, string format)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "the test looks for the process in /proc");

        // With --json, the leftover background process keeps the output pipe to ww open.
        var script = $"sleep 100 {(format == "--json" ? "" : "> /dev/null")} 2> /dev/null & echo $! >&2; seq 20000; exit 3";
        var ran = await Ww.RunAsync(["lock", "left", "--leftovers", leftovers, format, .. Join, "--", "sh", "-c", script]);
        var left = int.Parse(ran.Error.Split('\n')[0], System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal(3, ran.Code);
        Assert.Contains("20000", ran.OutputLines[19_999], StringComparison.Ordinal);
        (await Ww.RunAsync(["lock", "left", "--wait", "0", .. Join, "--", "true"])).Succeeded();
        if (leftovers == "stop")
        {
            Assert.False(Directory.Exists($"/proc/{left}"));
            return;
        }

        Assert.Contains("(sleep) S", await File.ReadAllTextAsync($"/proc/{left}/stat"), StringComparison.Ordinal);
        Signals.Send("TERM", left);
    }

    [Fact]
    public async Task A_step_in_the_background_with_a_process_group_of_its_own_keeps_the_lock()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "only Linux lists the orphans");
        const string Step = "set -m; sleep 100 > /dev/null 2>&1 & echo left $!";
        using var holder = new WwWatch(["lock", "orphan", .. Join, "--", "bash", "-c", Step]);
        var left = (await holder.SaysAsync("left", ""))[5..];
        await holder.Error.FirstAsync(
            line => line.Contains($"stays held for its processes: {left} (", StringComparison.Ordinal),
            "the notice"
        );
        Signals.Send("TERM", int.Parse(left, System.Globalization.CultureInfo.InvariantCulture));
        Assert.Equal(0, await holder.EndAsync());

        var stopped = (await Ww.RunAsync(["lock", "orphan", "--leftovers", "stop", .. Join, "--", "bash", "-c", Step])).Succeeded();
        Assert.False(Directory.Exists($"/proc/{stopped.OutputLines[0][5..]}"));
    }

    [Fact]
    public async Task An_option_behind_the_command_is_named()
    {
        var ran = await Ww.RunAsync(["lock", "note", .. Join, "hostname", "--wait", "5"]);
        Assert.Equal(0, ran.Code);
        Assert.Contains("'--wait' is read as an option of ww", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Json_has_each_line_and_then_the_outcome()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        var ran = await Ww.RunAsync([
            "lock",
            "json",
            "--json",
            .. Join,
            "--",
            "sh",
            "-c",
            "echo $WETWARE_FENCING_TOKEN; printf end; exit 7",
        ]);
        Assert.Matches("""^{"output":"([0-9]+)"}\n{"output":"end"}\n{"fencingToken":\1,"exitCode":7}$""", ran.Output);
        Assert.Equal(7, ran.Code);
    }

    [Fact]
    public async Task A_command_is_stopped_when_its_lock_is_lost()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        using var holder = new WwWatch(["lock", "lost", "--ttl", "6s", .. Join, "--", "sh", "-c", Script]);
        await holder.SaysAsync("token", "");
        await using var client = await Client.WetwareClient.ConnectAsync(
            [live.Nodes[0].Address],
            Client.WetwareClientOptions.Default,
            TestContext.Current.CancellationToken
        );
        foreach (var lease in await client.Session.Locks.GetHoldersAsync("lost", TestContext.Current.CancellationToken))
        {
            await client.Session.Locks.ReleaseAsync("lost", lease.Id, TestContext.Current.CancellationToken);
        }

        Assert.Equal(1, await holder.EndAsync());
        Assert.Contains("lock 'lost' was lost while the command ran", holder.Error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("printf '#!/bin/sh\\necho local' > echo; chmod +x echo; \"$@\" echo path", "path\n")]
    [InlineData("echo 'echo plain $1' > job; chmod +x job; \"$@\" ./job text", "plain text\n")]
    [InlineData("touch job; \"$@\" ./job ; echo $?", "126\n")]
    [InlineData("\"$@\" sh -c 'yes | head -n 1' 2>&1", "y\n")]
    [InlineData("\"$@\" sh -c 'kill -9 $$'; echo $?", "137\n")]
    [InlineData("echo in | env a.b=c \"$@\" printenv a.b; echo in | \"$@\" cat", "c\nin\n")]
    [InlineData("\"$@\" sh -c '(sleep 1; echo late) & exit 3'; echo $?", "late\n3\n")]
    public async Task A_command_runs_as_from_a_shell(string script, string expected)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "the commands are those of a POSIX shell");
        using var folder = new Folder();
        var ran = await Ww.RunUnderAsync(["sh", "-c", "cd \"$0\"; " + script, folder.FullPath], ["lock", "shell", .. Join, "--"]);
        Assert.Equal(expected, ran.Output);
    }

    [Theory]
    [InlineData("KILL")]
    [InlineData("STOP")]
    [InlineData("none")]
    public async Task No_step_of_a_command_outlives_its_lock(string signal)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "timeout makes a process group, which only Linux can find");
        using var folder = new Folder();

        // Each process of the command keeps the lock on the file, and ignores SIGTERM.
        const string Stubborn = "exec 9> \"$0\"; flock 9; timeout 100 sh -c \"trap '' TERM; echo ww $PPID; sleep 100\"; true";
        using var holder = new WwWatch(["lock", signal, "--ttl", "6s", .. Join, "--", "sh", "-c", Stubborn, folder.File("busy")]);
        var ww = int.Parse((await holder.SaysAsync("ww", ""))[3..], System.Globalization.CultureInfo.InvariantCulture);
        if (signal == "none")
        {
            live.Nodes[0].Pause();
            await holder.Error.FirstAsync(static line => line.Contains("was lost", StringComparison.Ordinal), "the loss");
            Signals.Send("CONT", live.Nodes[0].ProcessId);
        }
        else
        {
            Signals.Send(signal, ww);
        }

        (await Ww.RunAsync(["lock", signal, .. Join, "--", "flock", "-n", folder.File("busy"), "true"])).Succeeded();
    }

    [Theory]
    [InlineData("", "\u001a", "stopped 148")]
    [InlineData(" | cat", "\u001a", "stopped 148")]
    [InlineData("", "\u0003", null)]
    public async Task A_command_has_the_terminal_with_job_control(string pipe, string key, string? stopped)
    {
        Assert.SkipUnless(OperatingSystem.IsLinux() && File.Exists("/usr/bin/script"), "script provides the terminal");
        var start = Ww.StartInfo(["lock", "terminal", "--ttl", "1m", .. Join, "--"]);
        var job = $"dotnet '{string.Join("' '", start.ArgumentList)}' sh -c 'read a; echo got $a; read a; echo got $a'{pipe}";
        start.Environment["JOB"] = stopped is null ? job + "; echo went on" : $"set -m; {job}; echo stopped $?; fg; read a; echo then $a";
        (start.FileName, start.RedirectStandardInput) = ("script", true);
        start.ArgumentList.Clear();
        Array.ForEach(["-qec", "exec bash -c \"$JOB\"", "/dev/null"], start.ArgumentList.Add);
        using var terminal = new WwWatch(start);
        await terminal.TypeAsync("one\n");
        await terminal.SaysAsync("", "got one");
        await terminal.TypeAsync(key);
        if (stopped is not null)
        {
            await terminal.SaysAsync("", stopped);
            await terminal.TypeAsync("two\nthree\n");
            await terminal.SaysAsync("", "got two");
            await terminal.SaysAsync("", "then three");
        }

        Assert.Equal(stopped is null ? 130 : 0, await terminal.EndAsync());
        (await Ww.RunAsync(["lock", "terminal", "--wait", "0", .. Join, "--", "true"])).Succeeded();
    }
}
