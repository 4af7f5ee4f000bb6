using System.CommandLine;
using System.CommandLine.Parsing;
using Wetware.Cli.Configuration;
using Wetware.Cli.Parsing;
using Wetware.Cli.Tests.Programs;
using Wetware.Core;

namespace Wetware.Cli.Tests.Parsing;

/// <summary>How the words of a command line are read. Nothing runs.</summary>
public sealed class WordReaderTests
{
    [Theory]
    [InlineData("kv put owner @bob", "ww kv put <owner> <@bob>")]
    [InlineData("kv put path /h", "ww kv put <path> </h>")]
    [InlineData("kv put /? put", "ww kv put </?> <put>")]
    [InlineData("kv put k -- -5", "ww kv put <k> <-5>")]
    [InlineData("kv put k -- --", "ww kv put <k> <-->")]
    [InlineData("queue pub q --key @bob --header=a=@b", "ww queue pub <q> --key=@bob --header=a=@b")]
    [InlineData("queue pub q --key= m", "ww queue pub <q> <m> --key=")]
    [InlineData("queue pub q --key=--json", "ww queue pub <q> --key=--json")]
    [InlineData("--join a:1 kv --json get k", "ww kv get <k> --join=a:1 --json=true")]
    [InlineData("--ns kv --insecure kv get kv", "ww kv get <kv> --namespace=kv --insecure=true")]
    [InlineData("--insecure false -j a:1,b:2 ps", "ww ps --insecure=false --join=a:1,b:2")]
    [InlineData("--wait health", "ww health --wait=true")]
    [InlineData("--discover ls", "ww ls --discover=")]
    [InlineData("kv get --discover k", "ww kv get <k> --discover=")]
    [InlineData("kv get --discover 10.0.1.0/24 k", "ww kv get <k> --discover=10.0.1.0/24")]
    [InlineData("kv put k --insecure=0", "ww kv put <k> --insecure=false")]
    [InlineData("kv put k --insecure 1", "ww kv put <k> <1> --insecure=true")]
    [InlineData("kv get k --insecure OFF", "ww kv get <k> --insecure=false")]
    [InlineData("kv get --json true", "ww kv get <true> --json=true")]
    [InlineData("kv get --json False k", "ww kv get <k> --json=false")]
    [InlineData("kv cas k 1,000 v", "ww kv cas <k> <1000> <v>")]
    [InlineData("queue peek q -fn5", "ww queue peek <q> --follow=true --count=5")]
    [InlineData("channel make /a --bytes 1MB", "ww channel make </a> --bytes=1000000")]
    [InlineData("blob put --hash SHA256", "ww blob put --hash=sha256")]
    [InlineData("start --log warning --votes no", "ww start --log=Warning --votes=false")]
    [InlineData("start --log WARN", "ww start --log=Warning")]
    [InlineData("start --log info", "ww start --log=Information")]
    public void A_line_has_one_reading(string line, string reading) => Assert.Equal(reading, Describe(Read(line)));

    [Theory]
    [InlineData("queu ls", "unknown command 'queu'; did you mean 'queue'?")]
    [InlineData("kv set k v", "did you mean 'put'?")]
    [InlineData("queue dead list q", "did you mean 'ls'?")]
    [InlineData("put k v", "'kv put'")]
    [InlineData("kv frobnicate --help", "there are get, put")]
    [InlineData("--jion a:1 ls", "did you mean '--join'?")]
    [InlineData("--join a:1", "a command is missing")]
    [InlineData("kv put k -5", "If it is the <value>, put '--' before it")]
    [InlineData("kv put k -hello", "put '--' before it")]
    [InlineData("kv put --typo -- v", "unknown option '--typo'")]
    [InlineData("kv get k -json", "did you mean '--json'?")]
    [InlineData("kv put k v /h", "unexpected '/h'")]
    [InlineData("queue pub q --key --json", "--key needs a value; if that is '--json', write --key=--json")]
    [InlineData("kv get k --insecure=maybe", "--insecure must be true or false")]
    [InlineData("kv get k --insecure --insecure=no", "--insecure is given twice")]
    [InlineData("kv get k --join a:1 --discover", "--join and --discover exclude each other")]
    [InlineData(
        "kv put k v --ttl 0,5h",
        "--ttl must be a duration such as 500ms, 90s, 1h30m or 7d, not '0,5h'; write a decimal point: 0.5"
    )]
    [InlineData("queue create q --bytes 10m", "write 10MB for powers of 1,000, or 10MiB")]
    [InlineData("queue create q --dedupe=no --dedupe-for 1h", "--dedupe=false and --dedupe-for exclude each other")]
    [InlineData("queue create q --attempts 5e9", "--attempts is at most 4,294,967,295")]
    [InlineData("queue pub q m --header a=1 --header a=2", "--header gives 'a' two values")]
    [InlineData("start --meta a=1 --meta a=2", "gives 'a' two values")]
    [InlineData("crawl http://a.example/ --detach --watch", "--detach and --watch exclude each other")]
    [InlineData("group split --cancel --replicas 5", "--cancel and --replicas exclude each other")]
    [InlineData("queue drop q 1,234", "without commas")]
    [InlineData("queue peek q --since 01/02/2026", "write 2026-01-02 or 2026-02-01")]
    [InlineData("queue peek q --since 20261224", "write 2026-12-24 or 20261224s")]
    [InlineData("start --log warning,error", "--log must be one of trace,")]
    [InlineData("start --namespace=", "--namespace must have 1 to")]
    public void An_error_says_what_to_type(string line, string advice) =>
        Assert.Contains(advice, Assert.Throws<UsageException>(() => Read(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("kv put k --json true", "'true' is read as the value of --json; for the <value>, put '--' before it")]
    [InlineData("kv put k --insecure off", "'off' is read as the <value>; for the value of --insecure, write --insecure=off")]
    [InlineData("kv ls --stale 0", "'0' is read as the <prefix>; for the value of --stale, write --stale=0")]
    [InlineData("queue pub q -kind", "'-kind' is read as --key 'ind'; for the <message>, put '--' before it")]
    [InlineData("queue pub q -kind m", null)]
    [InlineData("queue pub q -p7", null)]
    [InlineData("kv get --json no", null)]
    [InlineData("results --json 1", null)]
    public void Only_a_word_with_two_readings_gets_a_note(string line, string? note) =>
        Assert.Equal(note, Line(line).Notes.SingleOrDefault());

    [Fact]
    public void Discovery_without_a_value_searches_the_default_group() =>
        Assert.Equal([Membership.Boot.BootTarget.Default], Read("ls --discover").GetValue<string[]>("--discover")!);

    [Theory]
    [InlineData("queue pub q @FILE", true)]
    [InlineData("queue pub q m --key @FILE", true)]
    [InlineData("kv get @FILE", true)]
    [InlineData("queue pub q @FILE.absent", false)]
    [InlineData("queue pub q -- @FILE", false)]
    [InlineData("queue pub q m --key=@FILE", false)]
    public void Data_that_names_a_file_gets_a_note(string line, bool hasNote)
    {
        using var folder = new Folder();
        File.WriteAllText(folder.File("a"), "--json");
        Assert.Equal(hasNote, Line(line.Replace("FILE", folder.File("a"), StringComparison.Ordinal)).Notes.Count > 0);
    }

    [Fact]
    public void A_file_of_arguments_is_read_where_no_data_can_stand()
    {
        using var folder = new Folder();
        File.WriteAllText(folder.File("a"), "# the lab\r\n--ns \"my lab\"\r\n");
        Assert.Equal("ww ps --namespace=my lab", Describe(Read($"ps @{folder.File("a")}")));
        Assert.Equal("ww kv get <@k> --namespace=my lab", Describe(Read($"@{folder.File("a")} kv get @k")));
        File.WriteAllText(folder.File("a"), $"@{folder.File("a")}");
        Assert.Throws<UsageException>(() => Read($"ps @{folder.File("a")}"));
    }

    [Theory]
    [InlineData("kv put k", "insecure = 1", "ww kv put <k> --insecure=true")]
    [InlineData("queue pub q", "insecure = \"off\"\nnamespace = \"\"", "ww queue pub <q> --namespace= --insecure=false")]
    [InlineData("ps --join a:1", "discover = \"b:2\"", "ww ps --join=a:1")]
    [InlineData("context use", "json = true", "ww context use")]
    public void A_file_only_sets_options(string typed, string toml, string reading)
    {
        using var folder = new Folder();
        File.WriteAllText(folder.File("ww.toml"), toml);
        var line = Line($"{typed} --config {folder.File("ww.toml")}");
        Assert.Equal(
            reading,
            Describe(Completion.Of(line, line.Parse(), static () => CommandTree.Root("start").Subcommands[0].Options).Parsed)
        );
    }

    /// <summary>Words of any kind, in any order, end in a command line or in an error of usage.</summary>
    [Fact]
    public void No_line_crashes_the_reader()
    {
        var words =
            "kv|put|queue|pub|k|-|--|-j|--json|--json=|-wj|-w=|--ttl|--ttl:1|1|true||@|/?|--discover|-p7|-h|-=|--=|-:|=|[x]|1,5".Split('|');
        var (root, random) = (CommandTree.Root(), new Prng(Testing.Property.Seed()));
        var read = 0;
        for (var i = 0; i < 1_000; i++)
        {
            List<string> line = [.. random.Chance(0.5) ? words[..2] : words[2..4], "k"];
            for (var count = random.Between(0, 4); count > 0; count--)
            {
                line.Insert(random.Between(0, line.Count), words[random.Between(0, words.Length - 1)]);
            }

            try
            {
                Assert.Empty(new WordReader(root, line).Read().Parse().UnmatchedTokens);
                read++;
            }
            catch (UsageException failure)
            {
                Assert.NotEmpty(failure.Message);
            }
        }

        Assert.InRange(read, 100, 900);
    }

    private static CommandLine Line(string text)
    {
        var words = text.Split(' ');
        var line = new WordReader(CommandTree.Root(words), words).Read();
        line.RefuseConflicts();
        return line;
    }

    private static ParseResult Read(string text)
    {
        var parsed = Line(text).Parse();
        UsageError.Require(parsed);
        return parsed;
    }

    private static string Describe(ParseResult parsed) =>
        string.Join(
            ' ',
            [
                UsageError.PathOf(parsed.CommandResult),
                .. parsed
                    .CommandResult.Children.OfType<ArgumentResult>()
                    .SelectMany(static one => one.Tokens)
                    .Select(static token => $"<{token.Value}>"),
                .. from one in parsed.CommandResult.Children.OfType<OptionResult>()
                where !one.Implicit && one.Option.Name != "--config"
                select $"{one.Option.Name}={string.Join(',', one.Tokens)}",
            ]
        );
}
