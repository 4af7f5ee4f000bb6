using Wetware.Core;
using Wetware.Testing;

namespace Wetware.Linearizability.Tests;

public sealed class HistoryFileTests
{
    private const string Edn = """
        ; a comment
        [#jepsen.history.Op{:index 0, :process 0, :type :invoke, :f :write, :value [:a "x\n\u0041"]}
         {:process :nemesis, :type :info, :f :start, :value {"n1" #{"n2"}}}
         {:process 0, :type :info, :f :write, :error [:timeout #_ignored 1.5M \a]}
         {:process 1, :type :invoke, :f :read, :value [:a nil]} {:process 1, :type :ok, :f :read,
          :value [:a "x\nA"]}
         {:process 1, :type :invoke, :f :read, :value [:b nil]} {:process 1, :type :ok, :f :read, :value [:b LAST]}]
        """;

    /// <summary>Calls are separated by semicolons, and follow each other. The last is right with the first value, and not with the second.</summary>
    [Theory]
    [InlineData("register", "'write','value':[1,{'a':2}];'write','value':3,'type':'fail';'read','value':LAST", "[1.0,{'a':2}]", "3")]
    [InlineData("cas-register", "'cas','value':[null,1];'cas','value':[5,6],'result':false;'read','value':LAST", "1", "6")]
    [InlineData("register", "'write','key':1,'value':1;'read','key':2,'value':LAST", "null", "1")]
    [InlineData("map", "'append','key':'k','value':'a';'append','key':'k','value':'b';'get','key':'k','value':LAST", "'ab'", "'ba'")]
    [InlineData("map", "'put','key':1,'value':1;'remove','key':1,'result':true;'get','key':1,'value':LAST", "''", "1")]
    [InlineData("map", "'put','key':1,'value':'';'get','key':1,'value':LAST", "''", "null")]
    [InlineData("set", "'add','value':1;'add','value':2;'remove','value':1;'contains','value':1,'result':LAST", "false", "true")]
    [InlineData("set", "'add','value':1;'add','value':2;'read','value':LAST", "[2,1]", "[2,2]")]
    [InlineData("counter", "'add','value':2;'add','value':5,'type':'info';'add','value':1,'result':LAST", "8", "6")]
    [InlineData("queue", "'enqueue','value':1;'enqueue','value':2;'dequeue','value':LAST", "1", "2")]
    [InlineData("queue", "'enqueue','value':1;'enqueue','value':1;'dequeue','value':1;'dequeue','value':LAST", "1", "null")]
    [InlineData("lock", "'acquire','value':'a';'release','value':'b','result':false;'acquire','value':'b','result':LAST", "false", "true")]
    public void Each_model_tells_right_from_wrong(string model, string calls, string right, string wrong)
    {
        var text = string.Join("\r\n", calls.Split(';').Select((call, i) => $"{{'process':{i},'start':{i},'end':{i},'f':{call}}}"));
        Assert.Equal(Verdict.Linearizable, Check(text.Replace("LAST", right, StringComparison.Ordinal), model).Verdict);
        var result = Check(text.Replace("LAST", wrong, StringComparison.Ordinal), model);
        Assert.Equal(Verdict.NotLinearizable, result.Verdict);
        Assert.Contains($"line {calls.Split(';').Length},", result.Explanation, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nil", Verdict.Linearizable)]
    [InlineData("\"x\\nA\"", Verdict.NotLinearizable)]
    public void Reads_what_Jepsen_writes(string last, Verdict verdict) =>
        Assert.Equal(verdict, Check(Edn.Replace("LAST", last, StringComparison.Ordinal), "register").Verdict);

    [Theory]
    [InlineData("", 1, "no operations")]
    [InlineData("\n\nhello", 3, "expected JSON Lines")]
    [InlineData("[\n  {\n    'process': 0\n  }\n]", 2, "'f' must")]
    [InlineData("{'process':0,'type':'invoke','f':'read'}\n{'process':0,", 2, "JSON")]
    [InlineData("{'process':0,'type':'ok','f':'read'}", 1, "has not invoked")]
    [InlineData("{'process':0,'type':'done','f':'read'}", 1, "'type' must be")]
    [InlineData("{'process':0,'f':'read','start':2,'end':1}", 1, "before")]
    [InlineData("{'process':0,'f':'read','val':2,'start':1,'end':2}\n{'process':0,'f':'write','val':1,'start':3,'end':4}", 2, "'value'")]
    [InlineData("0 :invoke :read nil\n0 :invoke :read nil", 2, "line 1 has completed")]
    [InlineData("0 :invoke :read nil\r0 :ok :write 1", 2, "another call")]
    [InlineData("0 :invoke :write 1\n0 :ok :write 2", 2, "differs")]
    [InlineData("0 :invoke :read nil\n1 :invoke :cas [1 2]", 2, "cas-register")]
    [InlineData("{:process 0 :type :invoke :f :read}\n{:process 0\n", 2, "'}' is missing")]
    [InlineData("[{:process 0 :type :invoke :f :read}\n", 2, "ends too early")]
    [InlineData("\u007fELF\0", 1, "not UTF-8")]
    public void Bad_input_names_its_line(string text, int line, string reason)
    {
        var failure = Assert.Throws<HistoryFormatException>(() => Check(text, "register"));
        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
        Assert.Equal(line, failure.Line);
    }

    [Theory]
    [InlineData("[")]
    [InlineData("#_")]
    [InlineData("#a ")]
    public void Deep_nesting_is_bad_input(string opening) =>
        Assert.Throws<HistoryFormatException>(() => Check(string.Concat(Enumerable.Repeat(opening, 100_000)), "register"));

    [Fact]
    public void A_damaged_file_gets_a_verdict_or_a_format_error()
    {
        var (random, refused) = (new Prng(Property.Seed()), 0);
        for (var round = 0; round < 1000; round++)
        {
            var text = Edn.ToCharArray();
            text[random.Below((ulong)text.Length)] = Edn[(int)random.Below((ulong)text.Length)];
            var failure = Record.Exception(() => Check(new(text), HistoryFile.Models[round % HistoryFile.Models.Count]).Explanation);
            Assert.True(failure is null or HistoryFormatException, $"{failure}\n{new string(text)}");
            refused += failure is null ? 0 : 1;
        }

        Assert.InRange(refused, 1, 999);
    }

    private static CheckResult Check(string text, string model) =>
        HistoryFile.Read(new StringReader(text.Replace('\'', '"'))).Check(model, Histories.Patient);
}
