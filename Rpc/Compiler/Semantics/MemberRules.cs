using Wetware.Compiler.Syntax;

namespace Wetware.Compiler.Semantics;

/// <summary>Checks the names and ordinals of the members of a declaration.</summary>
internal sealed class MemberRules(Scope scope, ErrorList errors)
{
    public void Check(Declaration parent)
    {
        CheckNames(parent, []);
        var (next, previous) = (0UL, "");
        foreach (var member in Numbered(parent).OrderBy(member => member.Number))
        {
            if (member.Number != next)
            {
                var fault =
                    member.Number < next
                        ? $"@{member.Number} is already the ordinal of '{previous}'"
                        : $"@{next} is missing; ordinals start at 0 and have no gaps";
                errors.Add(scope.Source.Error(member.NumberStart, fault));
            }

            (next, previous) = (member.Number!.Value + 1, member.Name);
        }
    }

    private static IEnumerable<Declaration> Numbered(Declaration parent) =>
        parent.Members.SelectMany(member =>
            member.Kind switch
            {
                DeclarationKind.Field or DeclarationKind.Enumerant or DeclarationKind.Method => [member],
                DeclarationKind.Union when member.Number is not null => Numbered(member).Append(member),
                DeclarationKind.Union or DeclarationKind.Group => Numbered(member),
                _ => [],
            }
        );

    private void CheckNames(Declaration parent, Dictionary<string, Declaration> names)
    {
        foreach (var member in parent.Members)
        {
            var name = member.Name.Length == 0 ? "an unnamed union" : $"'{member.Name}'";
            var fault = names.TryAdd(member.Name, member)
                ? FaultOf(member, parent)
                : $"{name} is already defined on line {scope.Source.LineOf(names[member.Name].Start)}";
            if (fault is not null)
            {
                errors.Add(scope.Error(member, fault));
            }

            if (member.Kind is DeclarationKind.Union or DeclarationKind.Group)
            {
                CheckNames(member, member.Name.Length == 0 ? names : []);
            }
        }
    }

    private static string? FaultOf(Declaration member, Declaration parent)
    {
        var isType =
            member.IsType
            || member is { Kind: DeclarationKind.Using, Type: { Kind: ExpressionKind.Import } or { Value: not [>= 'a' and <= 'z', ..] } };
        return member switch
        {
            { Kind: DeclarationKind.Param } => null,
            { Kind: DeclarationKind.Union, Members.Count: < 2 } => "a union needs at least two members",
            { Kind: DeclarationKind.Group, Members.Count: 0 } => "a group needs at least one member",
            { Name: "" } => parent.Kind == DeclarationKind.Union ? "a union inside a union needs a name" : null,
            _ when member.Name.Contains('_', StringComparison.Ordinal) => $"'{member.Name}' contains an underscore; use camelCase",
            _ when char.IsAsciiLetterUpper(member.Name[0]) != isType =>
                $"'{member.Name}' must start with {(isType ? "an upper" : "a lower")}-case letter",
            _ => null,
        };
    }
}
