using System.Text.Json;
using Wetware.Protocol.Changes;

namespace Wetware.AspNetCore.Display;

/// <summary>Assessments (the effects that a change would have) as the HTTP port and <c>ww</c> show them.</summary>
internal static class AssessmentDisplay
{
    public static object Json(Assessment assessment) => new { isDangerous = assessment.IsDangerous, effects = Rows(assessment) };

    public static IEnumerable<object> Rows(Assessment assessment) =>
        assessment.Effects.Select(static effect => new
        {
            kind = Word(effect.Kind),
            severity = Word(effect.Severity),
            subject = effect.Subject,
            message = effect.Message,
            remedy = effect.Remedy,
        });

    /// <summary>An effect as one line. The text can contain what clients have stored, such as the names of programs.</summary>
    public static string Line(Effect effect) =>
        $"{Word(effect.Severity)}: {effect.Message}{(effect.Remedy.Length > 0 ? $"; {effect.Remedy}" : "")}";

    private static string Word(Enum value) => JsonNamingPolicy.CamelCase.ConvertName(value.ToString());
}
