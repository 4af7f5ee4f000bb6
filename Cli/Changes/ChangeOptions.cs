using System.CommandLine;
using Wetware.AspNetCore.Display;
using Wetware.Cli.Connections;
using Wetware.Cli.ConsoleIO;
using Wetware.Cli.Parsing;
using Wetware.Client;
using Wetware.Protocol.Changes;
using Wetware.Protocol.Health;

namespace Wetware.Cli.Changes;

/// <summary>
/// The options of a command that shows the predicted effects of a change before it makes the change: <c>--dry-run</c>, and a confirmation
/// flag such as <c>--force</c>. A change with a critical effect is called dangerous, and needs that flag.
/// </summary>
internal sealed class ChangeOptions
{
    private readonly Option<bool> _dry = new("--dry-run") { Description = "Print the effects, and change nothing." };
    private readonly ResultLine _result;
    private readonly ConfirmationFlag? _confirmation;

    /// <summary>Adds the options to a command.</summary>
    public ChangeOptions(Command command, ResultLine result, ConfirmationFlag? confirmation = null)
    {
        _result = result;
        _confirmation = confirmation;
        command.Add(_dry);
        if (confirmation is not null)
        {
            command.Add(confirmation);
        }
    }

    /// <summary>
    /// The kind of critical effect for which the node refuses the change even with the confirmation flag; null for none. It only affects
    /// the last line that a dry run prints.
    /// </summary>
    public EffectKind? Forbids { get; init; }

    public static ConfirmationFlag Force(string what) => new($"Do it even if {what}.", "--force");

    public static ConfirmationFlag Yes(string description) => new(description, "--yes", "-y");

    public static string Line(Effect effect) => Printable.Of(AssessmentDisplay.Line(effect));

    public bool IsDry(ParseResult parsed) => parsed.GetValue(_dry);

    public bool IsConfirmed(ParseResult parsed) => _confirmation is not null && parsed.GetValue(_confirmation);

    public MemberClient MembersOf(ParseResult parsed, WetwareSession session) =>
        IsConfirmed(parsed) ? session.Members.Forced : session.Members;

    /// <summary>
    /// Shows the effects of a change that the node itself refuses if it is dangerous. A change that lacks a required flag is sent
    /// without showing its effects, so that the node reports the refusal.
    /// </summary>
    /// <returns>Whether to send the change.</returns>
    public async Task<bool> ShowAsync(ParseResult parsed, Task<Assessment> assessing)
    {
        var assessment = await assessing;
        return IsUnconfirmed(parsed, assessment) || Show(parsed, assessment);
    }

    /// <summary>
    /// Shows the warnings that <see cref="ShowAsync"/> has left out because it expected a refusal, after the change has succeeded anyway.
    /// For example, the removal of a member can look dangerous at first, and succeed after it has waited for a new voter.
    /// </summary>
    public async Task ShowLeftOutAsync(ParseResult parsed, Task<Assessment> assessing)
    {
        if (assessing.IsCompletedSuccessfully && await assessing is var assessment && assessment.IsDangerous && !IsConfirmed(parsed))
        {
            Show(parsed, new(assessment.Effects.Where(static effect => effect.Severity < ConditionSeverity.Critical)));
        }
    }

    /// <summary>Shows the effects of a deletion only in a dry run, so that a real deletion needs no right to read.</summary>
    /// <returns>Whether to send the change.</returns>
    public async Task<bool> ShowIfDryAsync(
        ParseResult parsed,
        Func<CancellationToken, Task<Assessment>> assess,
        TimeSpan timeout,
        CancellationToken stop
    ) => !IsDry(parsed) || Show(parsed, await RequestTimeout.WithinAsync(timeout, assess, stop));

    /// <inheritdoc cref="Require"/>
    public async Task<bool> RequireAsync(ParseResult parsed, Task<Assessment> assessing) => Require(parsed, await assessing);

    /// <summary>
    /// Shows the effects of a deletion, and requires the confirmation flag if an effect is critical. The node makes no such check for a
    /// deletion.
    /// </summary>
    /// <returns>Whether to send the change.</returns>
    /// <exception cref="CommandException">An effect is critical, and not confirmed.</exception>
    public bool Require(ParseResult parsed, Assessment assessment)
    {
        if (IsUnconfirmed(parsed, assessment))
        {
            var first = assessment.Effects[0];
            var more = assessment.Effects.Count(static effect => effect.Severity == ConditionSeverity.Critical) - 1;
            string[] parts =
            [
                first.Message,
                more > 0 ? $"--dry-run lists {more} more" : "",
                first.Remedy,
                $"repeat the command with {_confirmation?.Name}",
            ];
            throw new CommandException(Printable.Of(string.Join("; ", parts.Where(static part => part.Length > 0))));
        }

        // Do not print the effects of a real deletion into a script's log: by confirming, the user has accepted the loss.
        return Show(parsed, IsDry(parsed) || !Console.IsErrorRedirected ? assessment : new([]));
    }

    /// <summary>
    /// Prints the effects. In a dry run, it prints all of them. Before a real change, it prints all on a terminal, and otherwise only those
    /// that need attention.
    /// </summary>
    /// <returns>Whether to make the change.</returns>
    public bool Show(ParseResult parsed, Assessment assessment)
    {
        if (IsDry(parsed))
        {
            string[] lines =
            [
                .. assessment.Effects.Select(Line).DefaultIfEmpty("no effects"),
                $"nothing was changed{RefusalOf(assessment)}",
            ];
            _result.Print(parsed, AssessmentDisplay.Json(assessment), string.Join(Environment.NewLine, lines));
            return false;
        }

        foreach (
            var effect in assessment.Effects.Where(static effect => effect.Severity > ConditionSeverity.Info || !Console.IsErrorRedirected)
        )
        {
            Console.Error.WriteLine($"ww: {Line(effect)}");
        }

        return true;
    }

    private bool IsUnconfirmed(ParseResult parsed, Assessment assessment) =>
        assessment.IsDangerous && !IsDry(parsed) && !IsConfirmed(parsed);

    /// <summary>The end of a dry run's last line, which says what the real change needs.</summary>
    private string RefusalOf(Assessment assessment)
    {
        if (assessment.Effects.Any(effect => effect.Severity == ConditionSeverity.Critical && effect.Kind == Forbids))
        {
            return "; the change is refused";
        }

        return assessment.IsDangerous && _confirmation is not null ? $"; the change is refused without {_confirmation.Name}" : "";
    }
}
