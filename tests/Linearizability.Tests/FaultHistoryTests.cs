using Wetware.Linearizability.Engine;

namespace Wetware.Linearizability.Tests;

/// <summary>Histories as fault tests write them: with timeouts, failed calls, coarse clocks and the forms of other tools.</summary>
public sealed class FaultHistoryTests
{
    private const Verdict Yes = Verdict.Linearizable;
    private const Verdict No = Verdict.NotLinearizable;

    /// <summary>A call is its name, its argument and the rest of its completion. No verdict means that the file is refused.</summary>
    [Theory]
    [InlineData("counter", null, "add|1|1;add|1|2;add|1|2", No)]
    [InlineData("counter", null, "add|1|1 :Result 1;add|1|1 :Result 1", No)]
    [InlineData("counter", null, "add|1|1 :output 1;add|1|1 :output 1", null)]
    [InlineData("counter", "5", "add|1|6;add|1|7", Yes)]
    [InlineData("set", null, "add|5|true;add|5|true", No)]
    [InlineData("set", "#{4}", "add|5|5;read|nil|#{4 5}", Yes)]
    [InlineData("set", null, "add|5|6", null)]
    [InlineData("cas-register", "1", "cas|[1 2]|false;read|nil|2", No)]
    [InlineData("cas-register", "1", "cas|[1 2]|[1 3]", null)]
    [InlineData("register", null, "write|1|nil :result false;read|nil|1", No)]
    [InlineData("register", null, "write|1|1 :result 7", null)]
    [InlineData("register", null, "read|nil|nil :output 7", null)]
    [InlineData("register", "1", "read|nil|2 :result 1", null)]
    [InlineData("register", "0.1", "read|nil|0.10000000000000000001", No)]
    [InlineData("register", "1e30", "read|nil|1000000000000000000000000000000N", Yes)]
    [InlineData("register", null, "read|[1 nil]|[2 nil]", null)]
    [InlineData("lock", null, "acquire|[1 nil]|[1 nil];acquire|[2 nil]|[2 nil]", Yes)]
    [InlineData("lock", null, "acquire|nil|false", No)]
    [InlineData("queue", null, "enqueue|[1 5]|nil;enqueue|[2 6]|nil;dequeue|[2 nil]|[2 6]", Yes)]
    [InlineData("unordered-queue", null, "enqueue|1|1;enqueue|2|2;dequeue|nil|2;drain|nil|[1]", Yes)]
    [InlineData("unordered-queue", null, "enqueue|1|1;enqueue|2|2;drain|nil|[1]", No)]
    [InlineData("multi-register", "{\"x\": 1}", "txn|[[:r :x nil] [:w :y 2]]|[[:r :x 1] [:w :y 2]];txn|[[:r :y nil]]|[[:r :y 2]]", Yes)]
    [InlineData("multi-register", "0", "txn|[[:w 1 1] [:w 2 1]]|nil;txn|[[:r 1 nil] [:r 2 nil]]|[[:r 1 1] [:r 2 0]]", No)]
    public void Each_output_is_used_or_refused(string model, string? initial, string calls, Verdict? verdict)
    {
        var text = string.Concat(
            calls
                .Split(';')
                .Select(call => call.Split('|'))
                .Select(call =>
                    $"{{:process 0 :type :invoke :f :{call[0]} :value {call[1]}}}\n{{:process 0 :type :ok :f :{call[0]} :value {call[2]}}}\n"
                )
        );
        if (verdict is null)
        {
            Assert.Equal(2, Assert.Throws<HistoryFormatException>(() => Check(text, model, new() { Initial = initial })).Line);
        }
        else
        {
            Assert.Equal(verdict, Check(text, model, new() { Initial = initial }).Verdict);
        }
    }

    [Theory]
    [InlineData("[\n{'process':0,'type':'invoke','f':'read'},\n{'process':0,'type':'ok','f':'read',\n'value':'],\\''}\n]")]
    [InlineData(
        "10:00{GMT}\tINFO\t[main] jepsen.core: Run\n10:01\tINFO\t[w 0] jepsen.util: 0\t:invoke\t:read\tnil\n\tat a.b(c)\njepsen.util: 0\t:ok\t:read\t1"
    )]
    [InlineData(
        "INFO jepsen.print :nemesis :info :start nil\nINFO [1] w - jepsen.print 0\t:invoke\t:read\tnil\nINFO [2] w - jepsen.print 0\t:ok\t:read\t1\tslow :)"
    )]
    public void Reads_arrays_and_whole_logs(string text) =>
        Assert.Contains("line 2, client 0", Check(text).Explanation, StringComparison.Ordinal);

    [Theory]
    [InlineData("0 :invoke :cas [nil 1]\n0 :fail :cas [nil 1]\n0 :invoke :read nil\n0 :ok :read nil", No)]
    [InlineData("{:process 0 :type :fail :f :cas :value [nil 1] :start 0 :end 1} {:process 0 :f :read :start 2 :end 3}", Yes)]
    public void An_option_says_what_a_failed_swap_means(string text, Verdict byDefault)
    {
        Assert.Equal(byDefault, Check(text).Verdict);
        Assert.Contains("--failed-cas", Check(text).Explanation, StringComparison.Ordinal);
        Assert.Equal(No, Check(text, options: new() { FailedSwapIsMismatch = true }).Verdict);
        Assert.Equal(Yes, Check(text, options: new() { FailedSwapIsMismatch = false }).Verdict);
    }

    [Fact]
    public void Times_that_contradict_the_lines_need_a_choice()
    {
        const string Text = """
            {:process 0 :type :invoke :f :read :time 3} {:process 0 :type :ok :f :read :time 4}
            {:process 1 :type :invoke :f :write :value 1 :time 1} {:process 1 :type :ok :f :write :time 2.5}
            """;
        Assert.Equal(2, Assert.Throws<HistoryFormatException>(() => Check(Text)).Line);
        Assert.Equal(Yes, Check(Text, options: new() { IsOrderedByTime = false }).Verdict);
        Assert.Contains("--null-read", Check(Text, options: new() { IsOrderedByTime = true }).Explanation, StringComparison.Ordinal);
        Assert.Equal(Yes, Check(Text, options: new() { IsOrderedByTime = true, NullReadIsUnknown = true }).Verdict);
    }

    [Fact]
    public void A_process_keeps_its_order_within_one_tick_and_across_keys()
    {
        Assert.Equal(No, Check(Call(0, "write", 1, 5) + Call(0, "read", null, 5)).Verdict);
        Assert.Equal(Yes, Check(Call(0, "write", 1, 5) + Call(1, "read", null, 5)).Verdict);
        var start = Call(0, "write", 1, 5, ":key :x") + Call(0, "read", null, 5, ":key :y") + Call(1, "write", 1, 5, ":key :y");
        Assert.Equal([0, 1, 2, 3], Check(start + Call(1, "read", null, 5, ":key :x")).Counterexample);
        Assert.Equal(Yes, Check(start + Call(1, "read", 1, 5, ":key :x")).Verdict);
    }

    [Fact]
    public void A_failed_call_that_explains_the_output_is_named()
    {
        var result = Check(
            Call(0, "write", 3, 1)
                + Call(0, "write", 0, 2)
                + Call(1, "write", 3, 8, ":type :fail")
                + Call(1, "write", 4, 9, ":type :fail")
                + Call(2, "read", 3, 9)
        );
        using var page = new StringWriter();
        result.WriteHtml(page);
        Assert.Contains("line 3, write 3 (failed), would explain", result.Explanation, StringComparison.Ordinal);
        Assert.Contains("write 4 (failed)", page.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Timeouts_that_nobody_observed_cost_little_in_any_model()
    {
        var history = Enumerable
            .Range(1, 30)
            .SelectMany(i =>
                new Operation<RegisterCall<int>, object?>[]
                {
                    new(i, new(Verb.Write, 1000 + i), null, 3 * i, 3 * i, CallOutcome.Unknown),
                    new(0, new(Verb.Write, i), "ok", (3 * i) + 1, (3 * i) + 1),
                    new(0, new(Verb.Read), i == 30 ? 1 : i, (3 * i) + 2, (3 * i) + 2),
                }
            )
            .ToArray();
        Assert.All([Model.Register(0), Model.Create(0, Model.Register(0).Step!)], model =>
            Assert.Equal(No, model.Check(history, new() { MemoryBytesMax = 1 << 20 }).Verdict)
        );
    }

    [Fact]
    public void Limits_hold_in_the_reader_and_for_equal_times()
    {
        var text = string.Concat(Enumerable.Range(0, 3000).Select(process => Call(process, "write", 1, 0)));
        Assert.Equal(Yes, Check(text, options: new() { MemoryBytesMax = 8 << 20 }).Verdict);
        Assert.Contains(
            "reading reached its memory",
            Check(text, options: new() { MemoryBytesMax = 1 << 20 }).Explanation,
            StringComparison.Ordinal
        );
        Assert.Contains(
            "reading reached its time",
            Check(text, options: new() { Timeout = TimeSpan.FromTicks(1) }).Explanation,
            StringComparison.Ordinal
        );
        Assert.Equal(No, Check($"0 :invoke :read nil\n0 :ok :read {new string('7', 1_000_000)}").Verdict);
        var endless = Model.Nondeterministic(0, (int _, int _) => Enumerable.InfiniteSequence(0, 1).Select(next => (next, 0)));
        Assert.Equal(Verdict.Undecided, endless.Check([new(0, 0, 0, 0, 1)], new() { MemoryBytesMax = 1 << 20 }).Verdict);
    }

    [Theory]
    [InlineData("'Type':'fail'", No)]
    [InlineData("'KEY':2", No)]
    [InlineData("'Type':'event','type':'ok'", Yes)]
    public void Names_of_fields_may_be_in_any_case(string field, Verdict verdict)
    {
        var text = $$"""
            {'Process':0,'F':'write','Value':1,'Start':0,'End':1,{{field}}}
            {'process':0,'f':'read','value':1,'start':2,'end':3}
            """;
        Assert.Equal(verdict, Check(text).Verdict);
    }

    [Fact]
    public void A_report_after_the_deadline_takes_no_step_of_the_model()
    {
        var steps = 0;
        var model = Model.Create(0, (int sum, int amount) =>
        {
            steps++;
            return (sum + amount, sum);
        });
        Operation<int, int>[] history = [new(0, 1, 0, 0, 1), new(0, 0, 1, 2, 3), new(0, 0, 0, 4, 5)];
        var checker = new PartitionChecker<int, int, int>(model);
        var result = Checker.Check(checker, history, default, Histories.Patient with { Deadline = 0 }, Budget.Unlimited);
        var searched = steps;
        result.WriteHtml(TextWriter.Null);
        Assert.Equal((No, searched), (result.Verdict, steps));
        Assert.Equal([0, 1, 2], result.Counterexample);
        Assert.Contains("the time to minimize them ran out", result.Explanation, StringComparison.Ordinal);
    }

    private static string Call(int process, string name, int? value, int time, string more = "") =>
        $"{{:process {process} :f :{name} :value {value?.ToString() ?? "nil"} :start {time} :end {time} {more}}}\n";

    private static CheckResult Check(string text, string model = "cas-register", HistoryOptions? options = null) =>
        HistoryFile.ReadWith(new StringReader(text.Replace('\'', '"')), options ?? new()).Check(model, Histories.Patient);
}
