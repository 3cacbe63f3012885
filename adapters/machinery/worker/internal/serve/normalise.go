package serve

import (
	"bronzeward/renderer-worker/internal/normalise"
	"bronzeward/renderer-worker/internal/wire"
)

func checkNormaliser(act *wire.CheckNormaliser) *wire.Response {
	flaws := normalise.Check(act.GetNormaliser())
	answer := &wire.Flaws{ImportLines: flaws.Imports}

	if flaws.Syntax != 0 {
		answer.SyntaxLine = &flaws.Syntax
	}

	return &wire.Response{Outcome: &wire.Response_Flaws{Flaws: answer}}
}

func evaluate(act *wire.Normalise) *wire.Response {
	collections, usable := normalise.Evaluate(act.GetNormaliser(), normalise.Values{
		Payload: act.GetPayload(),
		Params:  act.GetParams(),
		Lookups: act.GetLookups(),
		Context: act.GetContext(),
	})
	answer := &wire.Normalised{Usable: usable}

	for _, one := range collections {
		collection := &wire.Collection{Name: one.Name}
		if one.JSON != "" {
			collection.Json = &one.JSON
		}

		answer.Collections = append(answer.Collections, collection)
	}

	return &wire.Response{Outcome: &wire.Response_Normalised{Normalised: answer}}
}
