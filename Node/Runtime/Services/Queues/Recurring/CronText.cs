using Cronos;
using Wetware.Core;

namespace Wetware.Host.Services.Queues.Recurring;

/// <summary>Parses cron expressions. Cronos does not say where an error is, so the parts of a bad one are parsed one at a time.</summary>
internal static class CronText
{
    private const string Macros = "@yearly, @monthly, @weekly, @daily, @hourly, @every_minute or @every_second";

    private static readonly (string Name, string Values)[] s_fields =
    [
        ("second", "0 to 59"),
        ("minute", "0 to 59"),
        ("hour", "0 to 23"),
        ("day of the month", "1 to 31, or L for the last"),
        ("month", "1 to 12, or JAN to DEC"),
        ("day of the week", "0 to 7, or SUN to SAT"),
    ];

    /// <exception cref="WetwareException">The expression is invalid. The message has the position, counted from 1.</exception>
    public static CronExpression Parse(string text)
    {
        var fields = Split(text);
        if (fields is [(var start, ['@', ..] macro), ..])
        {
            return TryParse([macro]) is not { } parsed ? throw Refuse(text, start, $"'{macro}' is not {Macros}")
                : fields is [_, var extra, ..] ? throw Refuse(text, extra.Start, "nothing can follow a macro")
                : parsed;
        }

        if (fields.Count is not (5 or 6))
        {
            throw Refuse(
                text,
                fields.Count > 6 ? fields[6].Start : text.Length,
                $"it needs 5 fields (minute, hour, day of the month, month, day of the week), or 6 with the second first, not {fields.Count}"
            );
        }

        for (var i = 0; i < fields.Count; i++)
        {
            RequireField(text, fields, i);
        }

        // Each field is valid by itself, but the combination may never occur, such as February 30.
        return
            TryParse([.. fields.Select(static field => field.Text)]) is { } whole && whole.GetNextOccurrence(DateTime.UnixEpoch) is not null
            ? whole
            : throw Refuse(text, fields[^3].Start, "there is no such day");
    }

    /// <summary>Finds the first item of a field's list with which the field is invalid.</summary>
    private static void RequireField(string text, List<(int Start, string Text)> fields, int index)
    {
        var (start, field) = fields[index];
        var (name, values) = s_fields[index + s_fields.Length - fields.Count];
        var alone = Enumerable.Repeat("*", fields.Count).ToArray();
        foreach (var item in field.AsSpan().Split(','))
        {
            alone[index] = field[..item.End];
            if (field[item].Length == 0 || TryParse(alone) is null)
            {
                throw Refuse(text, start + item.Start.Value, $"'{field[item]}' is not valid there for the {name} ({values})");
            }
        }
    }

    private static CronExpression? TryParse(string[] fields)
    {
        try
        {
            return CronExpression.Parse(string.Join(' ', fields), fields.Length == 6 ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception failure) when (failure is FormatException or MissingSeedException)
        {
            return null;
        }
    }

    private static List<(int Start, string Text)> Split(string text)
    {
        var fields = new List<(int, string)>();
        foreach (var range in text.AsSpan().SplitAny([]))
        {
            if (text[range] is [_, ..] field)
            {
                fields.Add((range.Start.Value, field));
            }
        }

        return fields;
    }

    private static WetwareException Refuse(string text, int index, string why) =>
        new(FailureReason.Invalid, $"the cron expression '{text}' is invalid at position {index + 1}: {why}");
}
