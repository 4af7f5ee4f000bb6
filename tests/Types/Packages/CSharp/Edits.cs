using FSharpTypes;
using Microsoft.FSharp.Core;
using Probes = (string, System.Func<object?>)[];

namespace Cases;

// A case whose name ends with Later has the types of a second build. It only receives, so its Make only declares the type.
public static class EnumsInFSharp
{
    public static Holds<(FSharpOption<Before.Size>, Before.Parcel<Before.Size>[], Before.Box)> Make(int n, string s) =>
        new(
            (
                Before.Size.Large,
                [
                    Before.Parcel<Before.Size>.Empty,
                    Before.Parcel<Before.Size>.NewNumbered(1),
                    Before.Parcel<Before.Size>.NewSized(Before.Size.Large),
                ],
                Before.Box.NewTall(Before.Size.Large)
            )
        );

    public static Probes Probe(object v, int n, string s) => [("Value", () => Values.show(((dynamic)v).Value))];
}

public static class EnumsInFSharpLater
{
    public static Holds<(FSharpOption<After.Size>, After.Parcel<After.Size>[], After.Box)>? Make(int n, string s) => null;

    public static Probes Probe(object v, int n, string s) => EnumsInFSharp.Probe(v, n, s);
}

public static class RenameInOption
{
    public static Holds<FSharpOption<Before.Item>> Make(int n, string s) => new(new Before.Item(n));

    public static Probes Probe(Holds<FSharpOption<Before.Item>> v, int n, string s) => [("Value", () => v.Value.Value.Count)];
}

public static class RenameInOptionLater
{
    public static Holds<FSharpOption<After.Item>>? Make(int n, string s) => null;

    public static Probes Probe(Holds<FSharpOption<After.Item>> v, int n, string s) => [("Value", () => v.Value.Value.Amount)];
}

public static class RenameInUnion
{
    public static Holds<Before.Tip> Make(int n, string s) => new(Before.Tip.NewTip(n, s));

    public static Probes Probe(Holds<Before.Tip> v, int n, string s) => [("Value", () => v.Value.cents)];
}

public static class RenameInUnionLater
{
    public static Holds<After.RenamedTip>? Make(int n, string s) => null;

    public static Probes Probe(Holds<After.RenamedTip> v, int n, string s) => [("Value", () => v.Value.amount)];
}

public static class DropInUnion
{
    public static Holds<Before.Tip> Make(int n, string s) => RenameInUnion.Make(n, s);

    public static Probes Probe(Holds<Before.Tip> v, int n, string s) => [("Value", () => v.Value.note)];
}

public static class DropInUnionLater
{
    public static Holds<Dropped.Tip>? Make(int n, string s) => null;

    public static Probes Probe(Holds<Dropped.Tip> v, int n, string s) => [("Value", () => v.Value.note)];
}
